package dev.millrace.instructions;

import dev.millrace.instructions.RegexNode.Side;
import dev.millrace.instructions.WordBoundaryPattern.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Matches lines against a [WordBoundaryPattern], which supports the word boundaries `\<` and `\>`.
/// The pattern is a nondeterministic finite automaton (NFA). Whether a boundary matches depends on
/// the bytes on both sides, so empty transitions (those that consume no byte) are followed only
/// once the next byte is known. Not thread-safe.
///
/// For example, `\<cat` is matched against `scat cat`. The `c` at offset 1 follows a letter, so the
/// transition for `\<` is blocked. The `c` at offset 5 follows a space, so the transition is taken
/// and `cat` matches.
///
/// `matches` only decides whether a line matches. It uses a deterministic automaton (DFA) that is
/// built lazily (Aho, Sethi and Ullman 1986, section 3.7). Each DFA state consists of the set of
/// NFA states after the last byte, and whether that byte was a word character. The DFA is discarded
/// when it uses too much memory.
///
/// `forEachMatch` locates the matches within a line. It simulates the NFA directly: each state
/// carries the offset at which its match began, and states with earlier offsets are followed first.
final class WordBoundaryMatcher implements LinePattern.Finder {
  private static final int MAX_DFA_STATES = 4_000;
  private static final int MAX_STORED_NFA_STATES = 1_000_000;
  private static final int UNKNOWN = -1;
  private static final int MATCHES = -2;

  /// A DFA state.
  ///
  /// @param members the NFA states that it consists of, in the order in which they are followed
  /// @param before whether the preceding byte is a word character, another byte, or absent
  @SuppressWarnings("ArrayRecordComponent") // compared by its content, and never changed
  private record DfaState(int[] members, Side before) {
    @Override
    public boolean equals(Object other) {
      return other instanceof DfaState dfaState
          && before == dfaState.before
          && Arrays.equals(members, dfaState.members);
    }

    @Override
    public int hashCode() {
      return 31 * Arrays.hashCode(members) + before.hashCode();
    }
  }

  private final List<State> states;

  /// The index of the NFA's start state in `states`.
  private final int begin;

  /// The equivalence class of each byte. Bytes that the pattern doesn't distinguish share a class.
  private final byte[] byteClasses;

  private final int lineEnd; // the byte class that stands for the end of a line

  private final Map<DfaState, Integer> dfaStateIds = new HashMap<>();
  private final List<DfaState> dfaStates = new ArrayList<>();

  /// The DFA's transition table, indexed by state id and then by byte class. An entry is the id of
  /// the next state, `MATCHES` if the line matches, or `UNKNOWN` if it hasn't been computed yet.
  private final List<int[]> transitions = new ArrayList<>();

  /// The total number of NFA states stored in all DFA states.
  private int members;

  // Working state for following empty transitions. `round` increases for each input position that
  // is examined, and `seen` holds the round in which each NFA state was last visited, so that it
  // never has to be cleared. `pending` is the stack of NFA states that are still to be followed.
  private final int[] seen;
  private int round;
  private final int[] pending;
  private int pendingCount;

  // Working state for locating matches within a line: the NFA states before and after the current
  // byte, and the best match so far. `matchStart` is -1 while there is none.
  private Targets currentTargets = new Targets();
  private Targets nextTargets = new Targets();
  private int matchStart;
  private int matchEnd;

  WordBoundaryMatcher(List<State> states, int begin, byte[] byteClasses) {
    this.states = states;
    this.begin = begin;
    this.byteClasses = byteClasses;
    int highestClass = 0;
    for (byte kind : byteClasses) {
      highestClass = Math.max(highestClass, kind & 0xff);
    }
    this.lineEnd = highestClass + 1;
    this.seen = new int[states.size()];
    this.pending = new int[2 * states.size() + 1];
  }

  @Override
  public boolean matches(byte[] bytes, int start, int end) {
    // `set` is the id of the current DFA state (a set of NFA states), and `to` that of the next.
    // `Side.NOTHING` stands for the start or the end of the line.
    int set = dfaStateId(new DfaState(new int[0], Side.NOTHING));
    for (int i = start; i < end; i++) {
      int to = transitions.get(set)[byteClasses[bytes[i] & 0xff] & 0xff];
      if (to == UNKNOWN) {
        to = step(set, bytes[i]);
      }
      if (to == MATCHES) {
        return true;
      }
      set = to;
    }
    // A match can also end at the end of the line.
    int to = transitions.get(set)[lineEnd];
    if (to == UNKNOWN) {
      boolean found = follow(dfaStates.get(set), Side.NOTHING, new Targets());
      to = found ? MATCHES : set;
      transitions.get(set)[lineEnd] = to;
    }
    return to == MATCHES;
  }

  /// Returns the id of the DFA state that follows the state with id `set` on the byte `b`, or
  /// [#MATCHES] if a match ends just before that byte.
  private int step(int set, byte b) {
    Targets targets = new Targets();
    targets.inputByte = b & 0xff;
    Side after = Side.of(b);
    if (follow(dfaStates.get(set), after, targets)) {
      transitions.get(set)[byteClasses[b & 0xff] & 0xff] = MATCHES;
      return MATCHES;
    }
    DfaState dfaState = new DfaState(targets.distinct(), after);
    if (dfaStates.size() >= MAX_DFA_STATES
        || members + dfaState.members.length > MAX_STORED_NFA_STATES) {
      // The DFA is too large, so start again. `set` is no longer valid, so this transition isn't
      // recorded.
      dfaStateIds.clear();
      dfaStates.clear();
      transitions.clear();
      members = 0;
      return dfaStateId(dfaState);
    }
    int to = dfaStateId(dfaState);
    transitions.get(set)[byteClasses[b & 0xff] & 0xff] = to;
    return to;
  }

  private int dfaStateId(DfaState dfaState) {
    Integer existingId = dfaStateIds.get(dfaState);
    if (existingId != null) {
      return existingId;
    }
    int[] unknown = new int[lineEnd + 1];
    Arrays.fill(unknown, UNKNOWN);
    dfaStates.add(dfaState);
    transitions.add(unknown);
    members += dfaState.members.length;
    dfaStateIds.put(dfaState, dfaStates.size() - 1);
    return dfaStates.size() - 1;
  }

  /// Follows the empty transitions from every NFA state in `dfaState`, and from the start state,
  /// since a match may begin here.
  ///
  /// @return whether a match ends at this position
  private boolean follow(DfaState dfaState, Side after, Targets targets) {
    round++;
    boolean found = false;
    for (int member : dfaState.members) {
      found |= follow(member, dfaState.before, after, targets);
    }
    found |= follow(begin, dfaState.before, after, targets);
    return found;
  }

  /// Follows all empty transitions from one NFA state, skipping states already visited in this
  /// round. A `Fork` has two such transitions, and a `Pass` has one that is taken only if its
  /// assertion, such as `\<`, holds. Whenever it reaches a state that can consume
  /// `targets.inputByte` (a `Step`), it adds the state after that byte to `targets`.
  ///
  /// @param before the kind of byte before this position
  /// @param after the kind of byte after this position
  /// @return whether a match ends at this position
  private boolean follow(int from, Side before, Side after, Targets targets) {
    boolean found = false;
    push(from);
    while (pendingCount > 0) {
      switch (states.get(pending[--pendingCount])) {
        case State.Found _ -> found = true;
        case State.Fork fork -> {
          push(fork.other());
          push(fork.one());
        }
        case State.Pass pass -> {
          if (pass.at().holds(before, after)) {
            push(pass.next());
          }
        }
        case State.Step step -> {
          if (targets.inputByte >= 0 && step.set().get(targets.inputByte)) {
            targets.add(step.next());
          }
        }
      }
    }
    return found;
  }

  private void push(int state) {
    if (seen[state] != round) {
      seen[state] = round;
      pending[pendingCount++] = state;
    }
  }

  /// Collects the NFA states reached by consuming `inputByte`, each with the offset at which its
  /// match began. At the end of a line, `inputByte` is -1 and no state is reached.
  private static final class Targets {
    private int inputByte = -1;
    private int[] states = new int[8];
    private int[] begins = new int[8];

    /// The start offset that `add` records for the next states.
    private int begin;

    private int count;

    void add(int state) {
      if (count == states.length) {
        states = Arrays.copyOf(states, 2 * count);
        begins = Arrays.copyOf(begins, 2 * count);
      }
      states[count] = state;
      begins[count++] = begin;
    }

    int[] distinct() {
      return Arrays.stream(states, 0, count).sorted().distinct().toArray();
    }
  }

  @Override
  public void forEachMatch(byte[] bytes, int start, int end, LinePattern.PartUse use)
      throws IOException {
    int from = start;
    while (from <= end && findFirst(bytes, start, end, from)) {
      // An empty match isn't reported, and the search continues one byte later.
      if (matchEnd > matchStart) {
        use.part(matchStart, matchEnd);
        from = matchEnd;
      } else {
        from = matchEnd + 1;
      }
    }
  }

  /// Finds the leftmost match at or after `from`, choosing the longest if several start at the same
  /// offset. The line is `bytes[start, end)`. The result is left in `matchStart` and `matchEnd`.
  private boolean findFirst(byte[] bytes, int start, int end, int from) {
    matchStart = -1;
    currentTargets.count = 0;
    for (int at = from; at <= end; at++) {
      Side before = at == start ? Side.NOTHING : Side.of(bytes[at - 1]);
      Side after = at == end ? Side.NOTHING : Side.of(bytes[at]);
      nextTargets.count = 0;
      nextTargets.inputByte = at == end ? -1 : bytes[at] & 0xff;
      round++;
      // Follow states in order of their start offsets, so that the earliest match claims any state
      // that several matches reach. Once a match is found, drop the states that began after it.
      for (int i = 0;
          i < currentTargets.count && (matchStart < 0 || currentTargets.begins[i] <= matchStart);
          i++) {
        nextTargets.begin = currentTargets.begins[i];
        if (follow(currentTargets.states[i], before, after, nextTargets)) {
          matchStart = currentTargets.begins[i];
          matchEnd = at;
        }
      }
      // Until a match is found, a new one may also begin at this offset.
      nextTargets.begin = at;
      if (matchStart < 0 && follow(begin, before, after, nextTargets)) {
        matchStart = at;
        matchEnd = at;
      }
      if (matchStart >= 0 && nextTargets.count == 0) {
        break;
      }
      Targets free = currentTargets;
      currentTargets = nextTargets;
      nextTargets = free;
    }
    return matchStart >= 0;
  }
}
