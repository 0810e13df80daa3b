package dev.millrace.tables;

import java.util.regex.Pattern;

/// Parses decimal numbers that use either a point or a comma as their decimal mark.
public final class Numbers {
  private static final Pattern GENERAL =
      Pattern.compile("[-+]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][-+]?\\d{1,3})?");
  private static final int EXACT_DIGITS = 15;
  private static final int MAX_CHARS = 64;

  /// The largest magnitude that is accepted, so that sums and squares of the numbers stay finite.
  private static final double LARGEST = 1e100;

  private Numbers() {}

  /// The value, or NaN when the text is not a number with this decimal mark.
  public static double parse(String text, char mark) {
    return parse(text, 0, text.length(), mark);
  }

  /// Parses part of a string. A plain number of up to 15 digits takes a fast path: `36.6` is read
  /// as the digits 366 and the divisor 10. The divisor is 0 until the decimal mark has been seen.
  /// More digits, an exponent, a plus sign or a Unicode minus sign need `parseGeneral`.
  static double parse(String text, int from, int to, char mark) {
    long digits = 0;
    long divisor = 0;
    int count = 0;
    boolean negative = from < to && text.charAt(from) == '-';
    for (int i = negative ? from + 1 : from; i < to; i++) {
      char c = text.charAt(i);
      if (c >= '0' && c <= '9' && count < EXACT_DIGITS) {
        digits = digits * 10 + (c - '0');
        divisor *= 10;
        count++;
      } else if (c == mark && divisor == 0) {
        divisor = 1;
      } else {
        return (c >= '0' && c <= '9') || "eE+\u2212".indexOf(c) >= 0
            ? parseGeneral(text.substring(from, to), mark)
            : Double.NaN;
      }
    }
    // `digits` and `divisor` are both exact as doubles, so their quotient is correctly rounded.
    return count == 0 ? Double.NaN : (double) (negative ? -digits : digits) / Math.max(1, divisor);
  }

  private static double parseGeneral(String text, char mark) {
    if (text.length() > MAX_CHARS || (mark != '.' && text.indexOf('.') >= 0)) {
      return Double.NaN;
    }
    String plain = text.replace(mark, '.').replace('\u2212', '-');
    double value = GENERAL.matcher(plain).matches() ? Double.parseDouble(plain) : Double.NaN;
    // Adding 0.0 turns negative zero into zero.
    return Math.abs(value) <= LARGEST ? value + 0.0 : Double.NaN;
  }

  /// Whether the text is a number with either mark.
  public static boolean isNumber(String text) {
    return !Double.isNaN(parse(text, '.')) || !Double.isNaN(parse(text, ','));
  }
}
