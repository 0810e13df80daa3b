package dev.millrace.instructions.sort;

import dev.millrace.base.Check;
import dev.millrace.program.TaskContext;

/// Sorts a block of lines in memory. The lines themselves stay in place. What is sorted is an array
/// of [Entries], each of which holds a line's start offset. Used by a single task.
///
/// [LineOrder] encodes each line as a sequence of 64-bit *words* that sort in the same order as the
/// lines, and a *position* identifies one word in that sequence. This class is a
/// most-significant-digit radix sort over those words.
///
/// A *group* is a range of entries whose lines agree in all words before some position. Each entry
/// caches its line's word at that position, so most comparisons and moves access only the entries,
/// sequentially, and not the lines. The method depends on the group's size:
///
/// - A large group is distributed by the highest byte in which its words differ (McIlroy, Bostic
///   and McIlroy 1993, "American flag sort").
/// - A medium group is partitioned around a pivot word into less, equal and greater (Bentley and
///   Sedgewick 1997, "multikey quicksort"; with the words cached as by Ng and Kakimoto 2008). If
///   the partitions are repeatedly unbalanced, the radix sort takes over.
/// - A small group is sorted with an insertion sort.
///
/// Entries whose words are equal then form a new group, and load their next word. There are two
/// shortcuts:
///
/// - If the new group is tiny, it is finished with an insertion sort that compares whole lines.
/// - If the lines agree in the first eight words of a sort key, the sort jumps straight to the
///   first word in which they differ. Lines that share megabytes of text therefore cost one
///   comparison, not one step for each word.
///
/// Each step reads each of a group's lines once. A new group is either at most half as large as the
/// group that it came from, or its lines are known to agree in one more byte. The largest part of a
/// group is sorted in a loop and the others by recursion, so the stack depth is at most the binary
/// logarithm of the number of lines.
final class EntrySort {
  private static final int TINY_GROUP = 8;
  private static final int SMALL_GROUP = 16;
  private static final int LARGE_GROUP = 2048;

  /// From the word with this index in a sort key on, the sort skips all words that a group's lines
  /// have in common.
  private static final int DEEP_INDEX = 8;

  /// The number of values of a radix *digit*, which is one byte of a word.
  private static final int DIGITS = 256;

  private static final int DIGIT_MASK = DIGITS - 1;

  /// A special position that is used to break ties. At this position, each entry's word is its
  /// line's start offset, so no two words are equal and the lines sort in input order.
  private static final int INPUT_ORDER = LineOrder.END - 1;

  /// The start offset that marks an entry whose line is omitted.
  static final int LEFT_OUT = -1;

  private final Entries entries;
  private final LineOrder order;
  private final TaskContext context;

  /// @param entries the entries to sort, each initialized with the first word of its line
  EntrySort(Entries entries, LineOrder order, TaskContext context) {
    this.entries = entries;
    this.order = order;
    this.context = context;
  }

  /// Sorts all entries. If the order keeps only the first of equal lines (`sort -u`), the others
  /// are marked as [#LEFT_OUT].
  void sort() {
    sort(0, entries.count(), LineOrder.FIRST);
  }

  /// Sorts entries that agree in all words before `position` and contain the word at `position`.
  private void sort(int from, int to, int position) {
    Group group = new Group(from, to, position);
    while (group.to - group.from > 1) {
      int count = group.to - group.from;
      if (count <= SMALL_GROUP) {
        sortByInsertion(group.from, group.to);
        sortEqual(group);
      } else if (count >= LARGE_GROUP || group.partitionsLeft == 0) {
        context.check();
        distribute(group);
      } else {
        partition(group);
      }
    }
  }

  /// The part of a range that [#sort] still has to sort. Each step sorts the smaller partitions
  /// recursively and leaves the largest here.
  private static final class Group {
    private int from;
    private int to;
    private int position;

    /// The number of quicksort partitioning steps left before falling back to radix sort. It starts
    /// at twice the logarithm of the group's size.
    private int partitionsLeft;

    Group(int from, int to, int position) {
      set(from, to, position);
    }

    void set(int from, int to, int position) {
      this.from = from;
      this.to = to;
      this.position = position;
      this.partitionsLeft = 2 * (Integer.SIZE - Integer.numberOfLeadingZeros(to - from));
    }

    void narrowTo(int newFrom, int newTo) {
      from = newFrom;
      to = newTo;
    }

    /// Empties the group, because nothing is left to sort.
    void end() {
      to = from;
    }
  }

  private void sortByInsertion(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      long word = entries.word(i);
      int start = entries.start(i);
      int at = i;
      while (at > from && entries.word(at - 1) > word) {
        entries.set(at, entries.word(at - 1), entries.start(at - 1));
        at--;
      }
      entries.set(at, word, start);
    }
  }

  /// Sorts each run of equal words in a small, sorted group by the following words.
  private void sortEqual(Group group) {
    int from = group.from;
    while (from < group.to) {
      long word = entries.word(from);
      int to = from + 1;
      while (to < group.to && entries.word(to) == word) {
        to++;
      }
      // If the run is the whole group, continue with the next word in `sort`'s loop, not by
      // recursion.
      if (to - from == group.to - group.from) {
        advanceToNextWord(group);
        return;
      }
      if (to - from > 1) {
        sortDeeper(from, to, group.position);
      }
      from = to;
    }
    group.end();
  }

  /// Sorts entries that have the same word at `position` by their following words.
  private void sortDeeper(int from, int to, int position) {
    int next = nextPosition(from, to, position);
    if (next != LineOrder.END) {
      sort(from, to, next);
    }
  }

  /// Continues with the next word of a group whose words are all equal.
  private void advanceToNextWord(Group group) {
    int next = nextPosition(group.from, group.to, group.position);
    if (next == LineOrder.END) {
      group.end();
    } else {
      group.set(group.from, group.to, next);
    }
  }

  /// Advances a range of entries that agree in all words up to and including `position`. Normally,
  /// this loads each entry with the next word that can differ. A tiny range is sorted completely
  /// instead, and if no words remain, the tie rule is applied.
  ///
  /// @return the position of the loaded word, or [LineOrder#END] if nothing is left to sort
  private int nextPosition(int from, int to, int position) {
    Check.that(position != INPUT_ORDER, "two lines begin at %d", entries.start(from));
    int next = order.next(position, entries.word(from));
    if (next == LineOrder.END) {
      return breakTies(from, to);
    }
    if (to - from <= TINY_GROUP) {
      sortByComparison(from, to, next);
      return LineOrder.END;
    }
    if (LineOrder.index(next) >= DEEP_INDEX) {
      next = firstDifference(from, to, next);
    }
    if (next == LineOrder.END) {
      return breakTies(from, to);
    }
    byte[] memory = entries.memory();
    for (int i = from; i < to; i++) {
      entries.setWord(i, order.word(memory, entries.start(i), next));
    }
    return next;
  }

  /// Finishes sorting lines that agree in all words before `position`, with an insertion sort that
  /// compares the lines themselves. The cached words aren't needed any more, and are set to 0.
  private void sortByComparison(int from, int to, int position) {
    for (int i = from + 1; i < to; i++) {
      int start = entries.start(i);
      int at = i;
      while (at > from && isBefore(start, entries.start(at - 1), position)) {
        entries.set(at, 0, entries.start(at - 1));
        at--;
      }
      entries.set(at, 0, start);
    }
    // Omit each line that equals the one before it. Go backwards, so that no line is compared after
    // its start offset has been replaced by `LEFT_OUT`.
    if (order.unique()) {
      for (int i = to - 1; i > from; i--) {
        if (firstDifferenceOfPair(entries.start(i - 1), entries.start(i), position)
            == LineOrder.END) {
          entries.set(i, 0, LEFT_OUT);
        }
      }
    }
  }

  /// Whether the line that starts at offset `one` sorts before the line at `other`. Lines that
  /// agree in all words are in the order of the input.
  private boolean isBefore(int one, int other, int position) {
    int found = firstDifferenceOfPair(one, other, position);
    return found == LineOrder.END
        ? one < other
        : order.word(entries.memory(), one, found) < order.word(entries.memory(), other, found);
  }

  private int firstDifferenceOfPair(int one, int other, int position) {
    return order.firstDifference(entries.memory(), one, other, position);
  }

  /// Returns the first position, from `position` on, at which any of the lines differ, or
  /// [LineOrder#END] if they are all equal.
  private int firstDifference(int from, int to, int position) {
    int first = LineOrder.END;
    for (int i = from + 1; i < to && first > position; i++) {
      first =
          Math.min(first, firstDifferenceOfPair(entries.start(from), entries.start(i), position));
    }
    return first;
  }

  /// Applies the order's tie rule to lines that agree in all words. With `SAME`, the lines are
  /// identical, so their order doesn't matter. With `FIRST_ONLY`, only the earliest line is kept.
  ///
  /// @return [#INPUT_ORDER] if the lines must still be sorted by their start offsets, which have
  ///   been loaded as their words. Otherwise, [LineOrder#END]
  private int breakTies(int from, int to) {
    switch (order.ties()) {
      case SAME -> {}
      case INPUT_ORDER -> {
        for (int i = from; i < to; i++) {
          entries.setWord(i, entries.start(i));
        }
        return INPUT_ORDER;
      }
      case FIRST_ONLY -> {
        int first = entries.start(from);
        for (int i = from; i < to; i++) {
          first = Math.min(first, entries.start(i));
          entries.set(i, 0, LEFT_OUT);
        }
        entries.set(from, 0, first);
      }
    }
    return LineOrder.END;
  }

  /// Partitions a group three ways around a pivot word.
  private void partition(Group group) {
    group.partitionsLeft--;
    long pivot = pivot(group.from, group.to);
    int less = group.from; // the end of the entries below the pivot
    int greater = group.to; // the start of the entries above the pivot
    for (int i = group.from; i < greater; ) {
      long word = entries.word(i);
      if (word < pivot) {
        entries.swap(less++, i++);
      } else if (word > pivot) {
        entries.swap(i, --greater);
      } else {
        i++;
      }
    }
    int from = group.from;
    int to = group.to;
    // Sort the two smaller partitions recursively, and leave the largest in `group`. The entries
    // that equal the pivot continue with their next word.
    int largest = Math.max(greater - less, Math.max(less - from, to - greater));
    if (largest == greater - less) {
      sort(from, less, group.position);
      sort(greater, to, group.position);
      group.narrowTo(less, greater);
      advanceToNextWord(group);
      return;
    }
    if (greater - less > 1) {
      sortDeeper(less, greater, group.position);
    }
    if (largest == less - from) {
      sort(greater, to, group.position);
      group.narrowTo(from, less);
    } else {
      sort(from, less, group.position);
      group.narrowTo(greater, to);
    }
  }

  /// The median of three medians of three.
  private long pivot(int from, int to) {
    int step = (to - from) / 9;
    int at = from + step / 2;
    return median(
        median(at, at + step, at + 2 * step),
        median(at + 3 * step, at + 4 * step, at + 5 * step),
        median(at + 6 * step, at + 7 * step, at + 8 * step));
  }

  private long median(int a, int b, int c) {
    return median(entries.word(a), entries.word(b), entries.word(c));
  }

  private static long median(long a, long b, long c) {
    return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
  }

  /// Distributes a group by the highest byte in which its words differ.
  private void distribute(Group group) {
    long first = entries.word(group.from);
    long differing = 0;
    for (int i = group.from + 1; i < group.to; i++) {
      differing |= entries.word(i) ^ first;
    }
    if (differing == 0) {
      advanceToNextWord(group);
      return;
    }
    int highestBit = Long.SIZE - 1 - Long.numberOfLeadingZeros(differing);
    // Round the bit's index down to the start of its byte.
    int[] bounds = distributeByDigit(group.from, group.to, highestBit / Byte.SIZE * Byte.SIZE);
    // Sort all buckets but the largest recursively, and leave the largest in `group`. The position
    // stays the same, because the words in a bucket may still differ in their lower bytes.
    int largest = 0;
    for (int digit = 1; digit < DIGITS; digit++) {
      if (size(bounds, digit) > size(bounds, largest)) {
        largest = digit;
      }
    }
    for (int digit = 0; digit < DIGITS; digit++) {
      if (digit != largest && size(bounds, digit) > 1) {
        sort(bounds[digit], bounds[digit + 1], group.position);
      }
    }
    group.set(bounds[largest], bounds[largest + 1], group.position);
  }

  private static int size(int[] bounds, int digit) {
    return bounds[digit + 1] - bounds[digit];
  }

  /// Rearranges the entries in place into 256 buckets, by the byte (digit) of their word at bit
  /// `shift`.
  ///
  /// @return the start index of each digit's entries, followed by the end of all entries
  private int[] distributeByDigit(int from, int to, int shift) {
    // Count the entries with each digit, and then turn the counts into start indexes.
    int[] bounds = new int[DIGITS + 1];
    for (int i = from; i < to; i++) {
      bounds[digit(entries.word(i), shift) + 1]++;
    }
    bounds[0] = from;
    for (int digit = 0; digit < DIGITS; digit++) {
      bounds[digit + 1] += bounds[digit];
    }
    // `next` holds each bucket's first unfilled index. Pick up the entry there, put it into its own
    // bucket, and continue with the entry that it displaced. Stop when an entry belongs in the
    // bucket `digit`, and put it where the first one was picked up.
    int[] next = bounds.clone();
    for (int digit = 0; digit < DIGITS; digit++) {
      while (next[digit] < bounds[digit + 1]) {
        long word = entries.word(next[digit]);
        int start = entries.start(next[digit]);
        for (int targetDigit = digit(word, shift);
            targetDigit != digit;
            targetDigit = digit(word, shift)) {
          int place = next[targetDigit]++;
          long otherWord = entries.word(place);
          int otherStart = entries.start(place);
          entries.set(place, word, start);
          word = otherWord;
          start = otherStart;
        }
        entries.set(next[digit]++, word, start);
      }
    }
    return bounds;
  }

  /// Extracts one radix digit from a word. The sign bit is flipped so that digits sort like the
  /// signed words.
  private static int digit(long word, int shift) {
    return (int) ((word ^ Long.MIN_VALUE) >>> shift) & DIGIT_MASK;
  }
}
