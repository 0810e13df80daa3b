package dev.millrace.base;

import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;

/// Formats text for people, and for identifiers.
public final class Text {
  private static final HexFormat HEX = HexFormat.of();
  private static final int PRINTABLE_LIMIT = 200;

  private Text() {}

  /// Sixteen lower-case hexadecimal digits.
  public static String hex(long value) {
    return HEX.toHexDigits(value);
  }

  /// Lower-case hexadecimal digits, two for each byte.
  public static String hex(byte[] bytes) {
    return HEX.formatHex(bytes);
  }

  /// Returns the first `length` chars of `text`, which must have that many. If that would split a
  /// surrogate pair, such as an emoji, the result is one char shorter.
  public static String head(String text, int length) {
    boolean splitsPair = length > 0 && Character.isHighSurrogate(text.charAt(length - 1));
    return text.substring(0, splitsPair ? length - 1 : length);
  }

  /// `text` with its first character in upper case.
  public static String capitalized(String text) {
    return text.isEmpty() ? text : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  /// Lists at most `limit` items and counts the others, as in `a, b and 3 more`.
  public static String abridged(Collection<String> items, int limit) {
    String shown = items.stream().limit(limit).collect(Collectors.joining(", "));
    return items.size() > limit ? shown + " and " + (items.size() - limit) + " more" : shown;
  }

  /// Makes `text` safe for one line of a terminal or log. Control characters, and bytes that
  /// weren't valid UTF-8 (see [RawText]), become `\xNN`. Text longer than 200 characters is
  /// truncated and ends with an ellipsis.
  public static String printable(String text) {
    return printable(text, PRINTABLE_LIMIT);
  }

  /// Makes a text safe for one line of a terminal or log, and cuts it at `limit` characters.
  public static String printable(String raw, int limit) {
    String text = RawText.forDisplay(raw);
    StringBuilder out = new StringBuilder(Math.min(text.length(), limit));
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (out.length() >= limit && !Character.isLowSurrogate(c)) {
        return out.append('…').toString();
      }
      if (Character.isISOControl(c)) {
        out.append("\\x").append(HEX.toHexDigits((byte) c));
      } else {
        out.append(c);
      }
    }
    return out.toString();
  }
}
