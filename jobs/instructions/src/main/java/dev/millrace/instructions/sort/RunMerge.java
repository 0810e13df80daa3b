package dev.millrace.instructions.sort;

import java.io.IOException;
import java.util.List;

/// Merges several *runs* (sorted sequences of lines) into one sorted output. Used by a single task.
///
/// The runs' current lines play a knockout tournament, in which the line that sorts first wins each
/// *match*. The overall winner is written, its run moves on to the next line, and only that run's
/// matches are replayed. This is a tree of losers with offset-value codes (Knuth, *The Art of
/// Computer Programming*, vol. 3, section 5.4.1; Conner 1977, Graefe and Do 2022).
///
/// Lines are compared as sequences of 64-bit words, and a *position* identifies one of those words
/// (see `LineOrder`). The *last winner* is the line that the merge chose most recently, so no
/// remaining line sorts before it. Each run's current line has a *code*: the first position at
/// which it differs from the last winner (`differsAt`), and its word at that position (`words`).
/// The position `LineOrder.END` means that the lines are equal, so a duplicate is recognized
/// without a comparison.
///
/// Codes decide most matches. With letters standing for words, suppose that the last winner is
/// `abc`. Then `abd` comes before `acc`, because it differs from the winner at a later position.
/// And `abd` comes before `abe`, because it has the smaller word at the same position.
///
/// Only if two codes are equal are the lines themselves compared, after that position. The loser
/// then gets a new code, relative to the line that beat it. This keeps the codes comparable: the
/// loser plays again only after that line has been written, and has become the last winner.
final class RunMerge {
  /// The position that marks an exhausted run. It is lower than any real position, so the run
  /// always loses.
  private static final int NO_LINE = -1;

  private final LineOrder order;

  /// The buffer that all readers share. A line is identified by its start offset in this array.
  private final byte[] memory;

  private final RunReader[] runs;

  /// The first word of each run's current line.
  private final long[] firstWords;

  /// For each run, the position in its code, or [#NO_LINE].
  private final int[] differsAt;

  /// For each run, the word in its code.
  private final long[] words;

  /// The tree of losers: for each inner node, the index of the run that lost the match there. Node
  /// 1 is the root, and node `n` has the children `2n` and `2n + 1`. Run `i` is the leaf
  /// `runs.length + i`.
  private final int[] losers;

  /// @param runs at least one, in the order of the input, and positioned before their first line
  RunMerge(LineOrder order, byte[] memory, List<RunReader> runs) {
    this.order = order;
    this.memory = memory;
    this.runs = runs.toArray(RunReader[]::new);
    this.firstWords = new long[runs.size()];
    this.differsAt = new int[runs.size()];
    this.words = new long[runs.size()];
    this.losers = new int[runs.size()];
  }

  /// Writes the lines in merged order. If the order is `unique`, duplicates are left out.
  ///
  /// @return the offset in `memory` of the last merged line. That may be a duplicate that was left
  ///   out, but it then has the same key as the last line written
  int writeTo(LineSink writer) throws IOException {
    for (int i = 0; i < runs.length; i++) {
      begin(i);
    }
    boolean unique = order.unique();
    int winner = playMatches(/* node= */ 1);
    int last = 0;
    while (differsAt[winner] != NO_LINE) {
      RunReader run = runs[winner];
      if (!unique || differsAt[winner] != LineOrder.END) {
        writer.line(memory, run.start(), run.end());
      }
      advance(winner, run);
      last = run.previousStart();
      winner = replay(winner);
    }
    return last;
  }

  /// Reads a run's first line. There is no last winner yet, so the line counts as differing at its
  /// first word.
  private void begin(int index) {
    RunReader run = runs[index];
    differsAt[index] = run.next() ? LineOrder.FIRST : NO_LINE;
    if (differsAt[index] != NO_LINE) {
      firstWords[index] = order.word(memory, run.start(), LineOrder.FIRST);
      words[index] = firstWords[index];
    }
  }

  /// Moves to the next line of the run that won, and computes that line's code. The last winner is
  /// the run's previous line, so the new line is compared with that.
  private void advance(int index, RunReader run) {
    if (!run.next()) {
      differsAt[index] = NO_LINE;
      return;
    }
    long word = order.word(memory, run.start(), LineOrder.FIRST);
    if (word != firstWords[index]) {
      firstWords[index] = word;
      differsAt[index] = LineOrder.FIRST;
      words[index] = word;
      return;
    }
    // The first words are equal, so compare the rest. `order.next` returns the position after a
    // word, or `END` if that word was the line's last.
    int next = order.next(LineOrder.FIRST, word);
    int position =
        next == LineOrder.END
            ? next
            : order.firstDifference(memory, run.previousStart(), run.start(), next);
    setCode(index, position, run.start());
  }

  private void setCode(int index, int position, int start) {
    differsAt[index] = position;
    if (position != LineOrder.END) {
      words[index] = order.word(memory, start, position);
    }
  }

  /// Plays the matches at a node and below it.
  ///
  /// @return the winner
  private int playMatches(int node) {
    if (node >= losers.length) {
      return node - losers.length;
    }
    return match(node, playMatches(2 * node), playMatches(2 * node + 1));
  }

  /// Replays the matches on the path from a run to the root.
  ///
  /// @return the overall winner
  private int replay(int index) {
    int winner = index;
    for (int node = (index + losers.length) / 2; node > 0; node /= 2) {
      winner = match(node, winner, losers[node]);
    }
    return winner;
  }

  /// Plays the runs `one` and `other` against each other, stores the loser at `node`, and returns
  /// the winner.
  private int match(int node, int one, int other) {
    boolean first = isFirst(one, other);
    losers[node] = first ? other : one;
    return first ? one : other;
  }

  /// Whether the line of run `one` comes before that of `other`. Of two equal lines, the one from
  /// the earlier run comes first, which keeps the sort stable.
  private boolean isFirst(int one, int other) {
    int position = differsAt[one];
    if (position != differsAt[other]) {
      return position > differsAt[other];
    }
    if (position == NO_LINE || position == LineOrder.END) {
      return one < other;
    }
    long word = words[one];
    if (word != words[other]) {
      return word < words[other];
    }
    return compareFrom(order.next(position, word), one, other);
  }

  /// Completes [#isFirst] for two lines with equal codes, by comparing their words from position
  /// `from` on. Also gives the loser its new code.
  private boolean compareFrom(int from, int one, int other) {
    int oneStart = runs[one].start();
    int otherStart = runs[other].start();
    int position =
        from == LineOrder.END ? from : order.firstDifference(memory, oneStart, otherStart, from);
    boolean first;
    if (position == LineOrder.END) {
      first = one < other;
    } else {
      first = order.word(memory, oneStart, position) < order.word(memory, otherStart, position);
    }
    int loser = first ? other : one;
    setCode(loser, position, first ? otherStart : oneStart);
    return first;
  }
}
