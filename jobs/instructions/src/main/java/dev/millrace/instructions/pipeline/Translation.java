package dev.millrace.instructions.pipeline;

import static dev.millrace.instructions.pipeline.Tool.Trait.ALWAYS_IN_JVM;
import static dev.millrace.instructions.pipeline.Tool.Trait.JOINS_LINES;
import static dev.millrace.instructions.pipeline.Tool.Trait.SQUEEZES_LINES;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.instructions.LineFilter;
import dev.millrace.instructions.PosixClasses;
import dev.millrace.instructions.TextBlock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The arguments of `tr` as a table of bytes, and the filter that applies it. Only sets of ASCII
/// characters are accepted, for which all versions of the tool agree. Immutable.
final class Translation {
  private static final int BYTE_VALUES = 256;
  private static final int BYTE_MASK = BYTE_VALUES - 1;

  /// Marks an entry of the table whose byte is printed even if it repeats the previous one.
  private static final int UNSQUEEZED = BYTE_VALUES;

  private static final int DELETED = -1;

  /// Stands for `[c*]` in a set, which is then preceded by `c`.
  private static final int FILL = -1;

  private static final String CHARACTER = "(?:\\\\[0-7]{1,3}|\\\\[^0-7]|[^\\\\])";

  /// Matches one element of a set: a class, a fill, the start of another construct in brackets, a
  /// range or a character.
  private static final Pattern ELEMENT =
      Pattern.compile(
          "\\[:(?<class>[a-z]+):]|\\[(?<fill>#)\\*]|(?<other>\\[(?:[:=]|#\\*))|(?<from>#)(?:-(?<to>#))?"
              .replace("#", CHARACTER),
          Pattern.DOTALL);

  private static final Set<String> CASES = Set.of("[:lower:]", "[:upper:]");

  /// For each byte, [#DELETED] or its replacement, with [#UNSQUEEZED] unless that is squeezed.
  private final int[] table;

  private final boolean deletes;
  private final boolean squeezes;

  private Translation(int[] table) {
    this.table = table;
    this.deletes = Arrays.stream(table).anyMatch(entry -> entry == DELETED);
    this.squeezes = Arrays.stream(table).anyMatch(entry -> entry != DELETED && entry < UNSQUEEZED);
  }

  /// Returns empty for arguments that `tr` would reject, that are unusual, or that create a NUL.
  static Optional<Translation> parse(List<String> arguments) {
    ToolOptions options = ToolOptions.parse(arguments, "cCds", "").orElse(null);
    if (options == null || !hasValidOperandCount(options)) {
      return Optional.empty();
    }
    List<String> sets = options.operands();
    List<Integer> first = expand(sets.getFirst()).filter(set -> !set.contains(FILL)).orElse(null);
    List<Integer> last = expand(sets.getLast()).orElse(null);
    if (first == null || last == null) {
      return Optional.empty();
    }
    boolean complement = options.has('c') || options.has('C');
    List<Integer> from =
        complement
            ? IntStream.range(0, BYTE_VALUES)
                .boxed()
                .filter(value -> !first.contains(value))
                .toList()
            : first;
    int[] table = IntStream.range(0, BYTE_VALUES).toArray();
    List<Integer> squeezed = sets.size() == 1 ? from : last;
    if (options.has('d')) {
      from.forEach(value -> table[value] = DELETED);
      if (last.contains(FILL)) {
        return Optional.empty();
      }
    } else if (sets.size() == 2) {
      squeezed = filled(last, from.size());
      if (!isPlainReplacement(sets, squeezed, from.size(), complement)) {
        return Optional.empty();
      }
      for (int i = 0; i < from.size(); i++) {
        table[from.get(i)] = squeezed.get(Math.min(i, squeezed.size() - 1));
      }
    }
    for (int value = 0; value < BYTE_VALUES; value++) {
      if (table[value] != DELETED && !(options.has('s') && squeezed.contains(table[value]))) {
        table[value] |= UNSQUEEZED;
      }
    }
    return Optional.of(new Translation(table));
  }

  private static boolean hasValidOperandCount(ToolOptions options) {
    int count = options.operands().size();
    return options.has('d')
        ? count == (options.has('s') ? 2 : 1)
        : count == 2 || (count == 1 && options.has('s'));
  }

  /// `tr` allows a class in the second set only to change the case, and restricts complemented
  /// classes.
  private static boolean isPlainReplacement(
      List<String> sets, List<Integer> replacements, int replaced, boolean complement) {
    return !replacements.isEmpty()
        && !replacements.contains(0)
        && !replacements.contains(FILL)
        && (!sets.getLast().contains("[:") || (!complement && CASES.containsAll(sets)))
        && (!complement
            || !sets.getFirst().contains("[:")
            || (Set.copyOf(replacements).size() == 1 && replacements.size() <= replaced));
  }

  /// Repeats the character of a `[c*]` until the set has the given size.
  private static List<Integer> filled(List<Integer> set, int size) {
    int fill = set.indexOf(FILL);
    if (fill < 0) {
      return set;
    }
    List<Integer> filled = new ArrayList<>(set.subList(0, fill - 1));
    filled.addAll(Collections.nCopies(Math.max(0, size - (set.size() - 2)), set.get(fill - 1)));
    filled.addAll(set.subList(fill + 1, set.size()));
    return filled;
  }

  private static Optional<List<Integer>> expand(String set) {
    List<Integer> values = new ArrayList<>();
    Matcher element = ELEMENT.matcher(set);
    for (int at = 0; at < set.length(); at = element.end()) {
      if (!element.region(at, set.length()).lookingAt()
          || element.group("other") != null
          || !US_ASCII.newEncoder().canEncode(element.group())) {
        return Optional.empty();
      }
      if (element.group("class") != null) {
        Optional<IntStream> members = PosixClasses.members(element.group("class"));
        if (members.isEmpty()) {
          return Optional.empty();
        }
        members.get().forEach(values::add);
      } else if (element.group("fill") != null) {
        values.addAll(List.of(value(element.group("fill")), FILL));
      } else {
        int from = value(element.group("from"));
        int to = element.group("to") == null ? from : value(element.group("to"));
        if (to < from) {
          return Optional.empty();
        }
        IntStream.rangeClosed(from, to).forEach(values::add);
      }
    }
    return values.stream().allMatch(value -> value < BYTE_VALUES)
        ? Optional.of(values)
        : Optional.empty();
  }

  private static int value(String character) {
    if (character.length() == 1) {
      return character.charAt(0);
    }
    if (character.matches("\\\\[0-7]+")) {
      return Integer.parseInt(character.substring(1), 8);
    }
    int named = "abfnrtv".indexOf(character.charAt(1));
    return named < 0 ? character.charAt(1) : "\007\b\f\n\r\t\013".charAt(named);
  }

  Tool tool() {
    Optional<Tool.FilterFactory> filter = Optional.of(Filter::new);
    if (table['\n'] == ('\n' | UNSQUEEZED)) {
      return new Tool.PerLine(Set.of(ALWAYS_IN_JVM), filter);
    } else if (table['\n'] == '\n') {
      return new Tool.PerLine(Set.of(ALWAYS_IN_JVM, SQUEEZES_LINES), filter);
    }
    return squeezes ? new Tool.Whole() : new Tool.PerLine(Set.of(JOINS_LINES), filter);
  }

  private final class Filter implements LineFilter {
    /// The byte that was printed last. It equals a table entry only if that entry must be squeezed.
    private int previous;

    Filter(boolean followsLine) {
      this.previous = followsLine ? '\n' : DELETED;
    }

    @Override
    public boolean apply(TextBlock input, TextBlock output) {
      byte[] to = output.reserve(input.end());
      output.setEnd(
          deletes || squeezes
              ? shorten(input.bytes(), input.end(), to)
              : translate(input.bytes(), input.end(), to));
      return true;
    }

    private int translate(byte[] from, int length, byte[] to) {
      for (int i = 0; i < length; i++) {
        to[i] = (byte) table[from[i] & BYTE_MASK];
      }
      return length;
    }

    private int shorten(byte[] from, int length, byte[] to) {
      int end = 0;
      int last = previous;
      for (int i = 0; i < length; i++) {
        int entry = table[from[i] & BYTE_MASK];
        if (entry != DELETED) {
          // Adds 1 unless the two are equal. A branch would be mispredicted at most word ends.
          to[end] = (byte) entry;
          end += ((entry - last) | (last - entry)) >>> (Integer.SIZE - 1);
          last = entry & BYTE_MASK;
        }
      }
      previous = last;
      return end;
    }
  }
}
