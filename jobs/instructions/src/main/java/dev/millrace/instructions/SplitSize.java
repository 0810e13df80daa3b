package dev.millrace.instructions;

import java.math.BigInteger;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the sizes of GNU `split` and `head`: `7`, `4K`, `2MB`, `b` for 512. `K` and `KiB` mean
/// 1024, and `KB` means 1000. A letter without a number means 1 of this unit.
final class SplitSize {
  private static final Pattern SIZE =
      Pattern.compile("\\+?(\\d{0,19})(?:(b)|([kKmMGTPEZY])(iB|B|D)?)?");
  private static final String POWERS = "_KMGTPEZY";
  private static final long BLOCK_BYTES = 512;

  private SplitSize() {}

  /// Parses a size of at least 1. Returns empty if the text is not a valid size or exceeds 2^63-1.
  static OptionalLong parse(String text) {
    return parse(text, 1);
  }

  /// Parses a size that must be at least `minimum`.
  static OptionalLong parse(String text, int minimum) {
    Matcher matcher = SIZE.matcher(text);
    if (!matcher.matches() || text.isEmpty() || text.equals("+")) {
      return OptionalLong.empty();
    }
    String digits = matcher.group(1);
    BigInteger size = digits.isEmpty() ? BigInteger.ONE : new BigInteger(digits);
    if (matcher.group(2) != null) {
      size = size.multiply(BigInteger.valueOf(BLOCK_BYTES));
    } else if (matcher.group(3) != null) {
      boolean decimal = matcher.group(4) != null && !matcher.group(4).equals("iB");
      int power = POWERS.indexOf(matcher.group(3).toUpperCase(Locale.ROOT));
      size = size.multiply(BigInteger.valueOf(decimal ? 1000 : 1024).pow(power));
    }
    return size.compareTo(BigInteger.valueOf(minimum)) >= 0 && size.bitLength() < Long.SIZE
        ? OptionalLong.of(size.longValueExact())
        : OptionalLong.empty();
  }
}
