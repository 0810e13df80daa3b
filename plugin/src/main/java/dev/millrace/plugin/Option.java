package dev.millrace.plugin;

import java.util.List;
import java.util.regex.Pattern;

/// Declares a command-line option of a plug-in's program, such as `--level 3` or `-l`. A positional
/// argument before the inputs, such as the pattern of `grep`, is called a *word* and is declared in
/// the same way. Millrace checks the arguments against these declarations, and uses them for help,
/// completion and error messages.
///
/// ```java
/// Option.number("level", 1, 19, "How small the answer gets").usual("3")
/// Option.text("delimiter", "CHAR", "The byte between fields").letter("d")
/// ```
///
/// @param name the long name: up to 64 letters, digits and hyphens. People type it after two
///   hyphens, or after one hyphen if it has only one letter
/// @param letter the short name, which people type after one hyphen; may be empty
/// @param called the name of the value in help texts, for example `1..19` or `CHAR`; empty for a
///   flag
/// @param value the type of the value
/// @param use whether the option is optional, required, repeatable or positional
/// @param usual the default value, used when the option is not given; empty if there is none
/// @param description what the option does; one line of up to 200 characters
public record Option(
    String name,
    String letter,
    String called,
    Value value,
    Use use,
    String usual,
    String description) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9-]{0,63}");
  private static final Pattern LETTER = Pattern.compile("[a-zA-Z0-9]?");
  private static final int MAX_LINE_CHARS = 200;

  /// The type of the value.
  public sealed interface Value {
    /// The option has no value: it is given or not.
    record Flag() implements Value {}

    /// A whole number from `least` to `most`, both included.
    record Range(int least, int most) implements Value {}

    /// One of these words.
    record Choice(List<String> words) implements Value {
      public Choice {
        words = List.copyOf(words);
      }
    }

    /// Any text.
    record Text() implements Value {}
  }

  /// Whether the option must be given, may be repeated, or is positional.
  public enum Use {
    /// The option may be omitted. If it is given several times, the last value is used.
    OPTIONAL,
    /// The option must be given.
    REQUIRED,
    /// The option may be given any number of times, and all values are used.
    REPEATED,
    /// The option is a positional argument before the inputs, without hyphens. It is required
    /// unless it has a default.
    WORD
  }

  /// @throws IllegalArgumentException if a name or a text is invalid, or if a positional argument
  ///   has a default but is not a [Value.Choice]
  public Option {
    require(NAME.matcher(name).matches(), "name", name);
    require(LETTER.matcher(letter).matches(), "letter", letter);
    require(isLine(called), "name of the value", called);
    require(isLine(description), "description", description);
    // A positional argument with a default may be left out. It must then be one of a fixed set of
    // words, so that it can be told apart from the first input.
    boolean optionalWord = use == Use.WORD && !usual.isEmpty();
    require(!optionalWord || value instanceof Value.Choice, "word that may be left out", name);
  }

  private static void require(boolean good, String what, String text) {
    if (!good) {
      throw new IllegalArgumentException("an option can't have the " + what + " '" + text + "'");
    }
  }

  private static boolean isLine(String text) {
    return text.length() <= MAX_LINE_CHARS && text.chars().noneMatch(Character::isISOControl);
  }

  /// Declares an option without a value.
  public static Option flag(String name, String description) {
    return new Option(
        name,
        /* letter= */ "",
        /* called= */ "",
        new Value.Flag(),
        Use.OPTIONAL,
        /* usual= */ "",
        description);
  }

  /// Declares an option with a whole number from `least` to `most`.
  public static Option number(String name, int least, int most, String description) {
    String called = most == Integer.MAX_VALUE ? "N" : least + ".." + most;
    Value value = new Value.Range(least, most);
    return new Option(
        name, /* letter= */ "", called, value, Use.OPTIONAL, /* usual= */ "", description);
  }

  /// Declares an option with one of `words` as its value.
  public static Option choice(String name, List<String> words, String description) {
    Value value = new Value.Choice(words);
    return new Option(
        name,
        /* letter= */ "",
        /* called= */ String.join("|", words),
        value,
        Use.OPTIONAL,
        /* usual= */ "",
        description);
  }

  /// Declares an option with any text as its value.
  ///
  /// @param called the name of the value in help texts, in capitals: `CHAR`
  public static Option text(String name, String called, String description) {
    return new Option(
        name,
        /* letter= */ "",
        called,
        new Value.Text(),
        Use.OPTIONAL,
        /* usual= */ "",
        description);
  }

  /// Returns a copy with this short name.
  public Option letter(String newLetter) {
    return new Option(name, newLetter, called, value, use, usual, description);
  }

  /// Returns a copy that uses this placeholder for its value in help texts.
  public Option called(String newCalled) {
    return new Option(name, letter, newCalled, value, use, usual, description);
  }

  /// Returns a copy with this default value.
  public Option usual(String newUsual) {
    return new Option(name, letter, called, value, use, newUsual, description);
  }

  /// Returns a copy that is required.
  public Option required() {
    return new Option(name, letter, called, value, Use.REQUIRED, usual, description);
  }

  /// Returns a copy that may be given several times.
  public Option repeated() {
    return new Option(name, letter, called, value, Use.REPEATED, usual, description);
  }

  /// Returns a copy that is a positional argument before the inputs, without hyphens.
  public Option word() {
    return new Option(name, letter, called, value, Use.WORD, usual, description);
  }

  /// The ways to type the option, the shortest first: `-l`, `--lines`. The list is empty for a
  /// positional argument.
  public List<String> typed() {
    if (use == Use.WORD) {
      return List.of();
    }
    String hyphens = name.length() == 1 ? "-" : "--";
    return letter.isEmpty() ? List.of(hyphens + name) : List.of("-" + letter, hyphens + name);
  }
}
