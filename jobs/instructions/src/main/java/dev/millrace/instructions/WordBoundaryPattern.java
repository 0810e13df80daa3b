package dev.millrace.instructions;

import dev.millrace.instructions.BasicRegex.BadPatternException;
import dev.millrace.instructions.RegexNode.At;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A regular expression that contains the word boundaries `\<` or `\>`, which RE2 can't express. A
/// boundary depends on the bytes both before and after a position, and neither byte has to be part
/// of the match. The expression is compiled to a nondeterministic finite automaton (NFA; Thompson
/// 1968), which [WordBoundaryMatcher] runs.
final class WordBoundaryPattern implements LinePattern {
  /// The maximum number of NFA states. Nested repetitions multiply the number.
  static final int MAX_STATES = 10_000;

  /// A state of the automaton. States refer to each other by their index in the list of states. An
  /// *empty* transition is one that consumes no byte.
  sealed interface State {
    /// Consumes one byte that is in `set`.
    record Step(BitSet set, int next) implements State {}

    /// An empty transition that is taken only if the assertion `at`, such as "a word begins here",
    /// holds at the current position.
    record Pass(At at, int next) implements State {}

    /// Two empty transitions, both of which are followed.
    record Fork(int one, int other) implements State {}

    /// The accepting state.
    record Found() implements State {}
  }

  private final List<State> states;
  private final int startState;
  private final byte[] classOfByte;

  private WordBoundaryPattern(List<State> states, int startState) {
    this.states = states;
    this.startState = startState;
    this.classOfByte = byteClasses(states);
  }

  /// @param regex in the syntax of [WordBoundaryParser]
  static WordBoundaryPattern of(String regex) throws BadPatternException {
    Compiler compiler = new Compiler();
    int found = compiler.add(new State.Found());
    int startState = compiler.compile(WordBoundaryParser.parse(regex), found);
    return new WordBoundaryPattern(List.copyOf(compiler.states), startState);
  }

  @Override
  public Finder finder() {
    return new WordBoundaryMatcher(states, startState, classOfByte);
  }

  /// Assigns each byte an equivalence class, numbered from 0. Bytes that no state distinguishes
  /// share a class. There are at most 256 classes, which are stored as unsigned bytes.
  private static byte[] byteClasses(List<State> states) {
    Set<BitSet> sets = new HashSet<>();
    for (State state : states) {
      if (state instanceof State.Step step) {
        sets.add(step.set());
      }
    }
    // Two bytes are in one class if the same steps accept them, and both or neither belong to
    // words.
    record Behaviour(List<Boolean> accepted, RegexNode.Side side) {}
    Map<Behaviour, Integer> classes = new HashMap<>();
    byte[] classOfByte = new byte[256];
    for (int b = 0; b < classOfByte.length; b++) {
      int value = b;
      var behaviour =
          new Behaviour(
              sets.stream().map(set -> set.get(value)).toList(), RegexNode.Side.of((byte) b));
      classOfByte[b] = classes.computeIfAbsent(behaviour, _ -> classes.size()).byteValue();
    }
    return classOfByte;
  }

  /// Creates the states. It works from the end of an expression to its beginning, so that a state's
  /// successor already exists when the state is created.
  private static final class Compiler {
    private final List<State> states = new ArrayList<>();

    int add(State state) throws BadPatternException {
      if (states.size() == MAX_STATES) {
        throw new BadPatternException("it is too large: write fewer repetitions");
      }
      states.add(state);
      return states.size() - 1;
    }

    /// Adds the states that match `node`, and returns the index of the state to enter first.
    ///
    /// @param next the state to continue with once `node` has matched
    int compile(RegexNode node, int next) throws BadPatternException {
      return switch (node) {
        case RegexNode.Bytes bytes -> add(new State.Step(bytes.set(), next));
        case RegexNode.Place place -> add(new State.Pass(place.at(), next));
        case RegexNode.Sequence sequence -> {
          int startState = next;
          for (RegexNode part : sequence.parts().reversed()) {
            startState = compile(part, startState);
          }
          yield startState;
        }
        case RegexNode.Choice choice -> {
          // Chain the alternatives with forks: `a|b|c` becomes `Fork(a, Fork(b, c))`.
          int startState = compile(choice.parts().getLast(), next);
          for (RegexNode part : choice.parts().reversed().subList(1, choice.parts().size())) {
            startState = add(new State.Fork(compile(part, next), startState));
          }
          yield startState;
        }
        case RegexNode.Repeat repeat -> repeat(repeat, next);
      };
    }

    /// Compiles a repetition from back to front: first the loop or the optional copies, and then
    /// the required copies. For example, `a{2,4}` becomes `aa(a(a)?)?`, and `a{2,}` becomes `aaa*`.
    private int repeat(RegexNode.Repeat repeat, int next) throws BadPatternException {
      int startState = next;
      if (repeat.max() == RegexNode.Repeat.UNLIMITED) {
        // Add a placeholder first, because the loop's body must lead back to this state.
        startState = add(new State.Fork(next, next));
        states.set(startState, new State.Fork(compile(repeat.part(), startState), next));
      }
      // `UNLIMITED` is -1, so an unlimited repetition gets no optional copies.
      for (int i = repeat.min(); i < repeat.max(); i++) {
        startState = add(new State.Fork(compile(repeat.part(), startState), next));
      }
      for (int i = 0; i < repeat.min(); i++) {
        startState = compile(repeat.part(), startState);
      }
      return startState;
    }
  }
}
