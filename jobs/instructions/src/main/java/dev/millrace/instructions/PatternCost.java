package dev.millrace.instructions;

import dev.millrace.instructions.BasicRegex.BadPatternException;
import java.util.ArrayDeque;
import java.util.Deque;

/// Rejects grep patterns that would take too much memory or time to compile. Not thread-safe.
///
/// The regex engine, RE2, compiles a pattern to a program. This class estimates the size of that
/// program in advance, while the pattern is being translated. Each atom is one *step* of the
/// program, and a repetition such as `\{1000\}` copies its operand that many times. As in RE2
/// itself, the product of nested repetitions can be up to 1,000, and groups and repetitions can be
/// nested up to 1,000 deep.
///
/// A step takes about 100 bytes during the compilation, and 40 bytes in each task that searches.
final class PatternCost {
  /// The largest repetition, and the largest product of nested repetitions.
  static final int MAX_REPEATS = 1000;

  /// The maximum number of steps for all patterns in a search. A word list of 128 KiB, the longest
  /// argument that Linux allows, stays below this limit.
  static final int MAX_STEPS = 150_000;

  static final int MAX_DEPTH = 1000;

  /// The longest pattern. The compilation time grows with the square of its length.
  static final int MAX_CHARACTERS = 16_384;

  /// The maximum number of escaped characters and range endpoints in all patterns of a search.
  /// Parsing time grows with their number multiplied by the total length.
  static final int MAX_ESCAPES = 20_000;

  /// The cost of an atom or a sequence of atoms.
  ///
  /// @param copies the largest product of nested repetition counts within it
  private record Cost(long steps, long copies, int depth) {
    static final Cost NONE = new Cost(0, 1, 0);
    static final Cost ATOM = new Cost(1, 1, 0);

    Cost and(Cost next) {
      return new Cost(
          steps + next.steps, Math.max(copies, next.copies), Math.max(depth, next.depth));
    }
  }

  private final Deque<Cost> enclosingGroups = new ArrayDeque<>();

  /// The cost of the atoms before the last one in its group.
  private Cost before = Cost.NONE;

  private Cost last = Cost.NONE;

  void atom() throws BadPatternException {
    before = before.and(last);
    last = Cost.ATOM;
    checkLimits();
  }

  void openGroup() throws BadPatternException {
    enclosingGroups.push(before.and(last));
    before = Cost.NONE;
    last = Cost.NONE;
    checkLimits();
  }

  void closeGroup() throws BadPatternException {
    Cost group = before.and(last);
    before = enclosingGroups.pop();
    last = new Cost(group.steps + 1, group.copies, group.depth + 1);
    checkLimits();
  }

  /// Repeats the last atom up to `times` times.
  void repeat(int times) throws BadPatternException {
    int copies = Math.max(1, times);
    last = new Cost(last.steps * copies + 1, last.copies * copies, last.depth + 1);
    checkLimits();
  }

  /// The steps of the whole pattern, after all groups are closed.
  long steps() {
    return before.steps + last.steps;
  }

  private void checkLimits() throws BadPatternException {
    if (last.copies > MAX_REPEATS) {
      throw new BadPatternException(
          "nested repetitions make %s copies, more than the %s supported"
              .formatted(last.copies, MAX_REPEATS));
    }
    if (last.depth > MAX_DEPTH || enclosingGroups.size() > MAX_DEPTH) {
      throw new BadPatternException("more than " + MAX_DEPTH + " nested groups or repetitions");
    }
    checkSteps(steps());
  }

  static void checkCharacters(int characters) throws BadPatternException {
    if (characters > MAX_CHARACTERS) {
      throw new BadPatternException(
          "too long: it has %s bytes, more than the %s allowed"
              .formatted(characters, MAX_CHARACTERS));
    }
  }

  static void checkEscapes(long escapes) throws BadPatternException {
    if (escapes > MAX_ESCAPES) {
      throw new BadPatternException(
          "too large: it has more than %s special characters, counting the ends of ranges"
              .formatted(MAX_ESCAPES));
    }
  }

  /// Refuses a search that would take too much memory.
  static void checkSteps(long steps) throws BadPatternException {
    if (steps > MAX_STEPS) {
      throw new BadPatternException(
          "too large: it makes more than %s steps of a search, counting repetitions"
              .formatted(MAX_STEPS));
    }
  }
}
