package dev.millrace.base;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Quotes words for a Unix shell, so that each reaches its command unchanged. Use [#literal] and
/// [#literals] in a script that Millrace runs, and [#quoted] and [#line] in a command that is shown
/// to a user. No shell can pass a NUL character, so a word must not contain one.
public final class ShellWords {
  /// A word that needs no quotes. zsh expands a word that begins with `=`.
  private static final Pattern PLAIN = Pattern.compile("(?!=)[A-Za-z0-9_@%+=:,./-]+");

  private ShellWords() {}

  /// Puts a word in single quotes, which every POSIX shell reads in the same way. Line breaks and
  /// other control characters stay as they are.
  public static String literal(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  /// Joins the [#literal] forms of the words with spaces.
  public static String literals(Collection<String> words) {
    return words.stream().map(ShellWords::literal).collect(Collectors.joining(" "));
  }

  /// Quotes an argument only if necessary, and keeps it printable and on one line. A word with
  /// control characters is written as `$'a\nb'`, which bash and zsh understand, but dash doesn't.
  public static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (word.chars().noneMatch(ShellWords::isInvisible) && !RawText.hasInvalidUtf8(word)) {
      return literal(word);
    }
    return word.codePoints()
        .mapToObj(ShellWords::escaped)
        .collect(Collectors.joining("", "$'", "'"));
  }

  /// Joins the [#quoted] forms of the words with spaces.
  public static String line(Collection<String> words) {
    return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
  }

  /// Whether a character could break the line, move the cursor or reverse the text around it.
  private static boolean isInvisible(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }

  private static String escaped(int codePoint) {
    String text = Character.toString(codePoint);
    return switch (codePoint) {
      case '\n' -> "\\n";
      case '\t' -> "\\t";
      case '\'', '\\' -> "\\" + text;
      default -> isInvisible(codePoint) || RawText.hasInvalidUtf8(text) ? octal(text) : text;
    };
  }

  /// Escapes bytes instead of characters, because a Unicode escape depends on the shell's locale.
  private static String octal(String text) {
    StringBuilder escapes = new StringBuilder();
    for (byte b : RawText.bytes(text)) {
      escapes.append("\\%03o".formatted(b & 0xff));
    }
    return escapes.toString();
  }
}
