package dev.millrace.cli.command;

import dev.millrace.base.MillraceException;
import dev.millrace.base.SpellingSuggestion;
import dev.millrace.base.Text;
import dev.millrace.cli.show.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Parses values typed on the command line. An invalid value causes a [UsageException] of the form
/// `name 'text': remedy`, where `name` identifies the option or argument. [Arguments] applies these
/// methods to options.
public final class ValueParser {
  /// The label in error messages for a positional argument that has no better name.
  public static final String WORD = "unexpected argument";

  private ValueParser() {}

  public static UsageException invalidValue(String name, String text, String remedy) {
    return new UsageException("%s '%s': %s".formatted(name, Text.printable(text), remedy));
  }

  /// Applies a parser that refuses a text with `MillraceException` or `IllegalArgumentException`.
  public static <T> T parse(String name, String text, Function<String, T> parser, String remedy) {
    try {
      return parser.apply(text);
    } catch (MillraceException | IllegalArgumentException _) {
      throw invalidValue(name, text, remedy);
    }
  }

  /// Parses a number from 1 to `max`.
  public static int count(String name, String text, int max) {
    if (!text.matches("[1-9]\\d{0,8}") || Integer.parseInt(text) > max) {
      throw invalidValue(name, text, "use a number from 1 to " + max);
    }
    return Integer.parseInt(text);
  }

  /// Returns `text` if it is one of the allowed words.
  public static String oneOf(String name, String text, String... allowed) {
    if (!List.of(allowed).contains(text)) {
      throw notAmongError(name, text, List.of(allowed));
    }
    return text;
  }

  /// Returns the constant whose name in lower case is `text`.
  public static <E extends Enum<E>> E constant(String name, String text, E[] allowed) {
    List<String> words = new ArrayList<>();
    for (E constant : allowed) {
      words.add(Printable.word(constant));
    }
    if (!words.contains(text)) {
      throw notAmongError(name, text, words);
    }
    return allowed[words.indexOf(text)];
  }

  static UsageException notAmongError(String name, String text, List<String> allowed) {
    Optional<String> guess =
        SpellingSuggestion.closest(text, allowed).map("did you mean '%s'?"::formatted);
    return invalidValue(name, text, guess.orElse("use " + alternatives(allowed)));
  }

  /// Joins words as `a, b or c`.
  static String alternatives(List<String> words) {
    String others = String.join(", ", words.subList(0, words.size() - 1));
    return others.isEmpty() ? words.getLast() : others + " or " + words.getLast();
  }
}
