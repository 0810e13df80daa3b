package dev.millrace.instructions.sort;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/// Parses numbers with the precision of C's `long double` on x86, so that they are ordered exactly
/// as by GNU `sort -g`. That type has a sign, 15 bits of exponent and 64 bits of precision (Intel
/// 64 and IA-32 Architectures Software Developer's Manual, vol. 1, section 4.2.2). Values are
/// rounded to the nearest representable number, with ties to even. The text has the syntax that C11
/// defines for `strtold` (section 7.22.1.3) in the C locale: decimal or hexadecimal, infinity, NaN.
///
/// The rounding is correct however many digits the text has (see [#MAX_DIGITS]).
///
/// A Java `double` is too coarse to reproduce GNU's order. For example, 2^64 is
/// 18446744073709551616, and the next `long double` is 2^64 + 2. The text `18446744073709551617`
/// lies halfway between them and rounds to the even significand, so it compares equal to 2^64.
/// `18446744073709551618` compares greater. As doubles, all three would be equal.
final class LongDouble {
  /// A parsed value's rank in the order of `sort -g`. Ranks are compared by `upper`, and then by
  /// `lower`. From lowest to highest:
  ///
  /// - Text that is not a number has 0 in both.
  /// - A NaN has `upper` = 1. `lower` orders the NaNs among themselves (see [LongDouble#nan]).
  /// - A number is encoded in 79 bits: a leading 1, the exponent (15 bits) and the fraction (63
  ///   bits). `upper` holds the first 63 of them, and `lower` the last 16. For a negative number,
  ///   all 79 bits are inverted, so that a larger magnitude gives a lower rank.
  record Place(long upper, long lower) {}

  /// The number of significant digits that are kept. Rounding compares a number with the midpoint
  /// between two adjacent `long double` values, and such a midpoint has at most 11,514 digits. For
  /// the digits beyond this limit, it therefore only matters whether they are all 0.
  static final int MAX_DIGITS = 12_000;

  private static final int PRECISION = 64;
  private static final int BIAS = 16_383;

  /// The binary exponent of the smallest subnormal number.
  private static final int MIN_EXPONENT = 1 - BIAS - (PRECISION - 1);

  /// The biased exponent of infinity.
  private static final int INFINITY = 0x7fff;

  private static final int FRACTION_BITS = 63;

  /// How many of a number's fraction bits go into `Place.lower`.
  private static final int LOWER_BITS = 16;

  /// The value of `Place.upper` for every NaN.
  private static final long NAN = 1;

  /// The size of a NaN's *payload*, the integer that can be written in brackets, as in `nan(12)`.
  private static final int PAYLOAD_BITS = 62;

  /// Exponents are clamped to this value, since anything larger means infinity or 0.
  private static final int MAX_PARSED_EXPONENT = 1_000_000_000;

  private static final Place NOT_A_NUMBER_RANK = new Place(0, 0);

  private LongDouble() {}

  /// Parses the number at the beginning of a byte range and returns its rank.
  static Place rank(byte[] bytes, int from, int to) {
    int at = from;
    // Skip white space, as C's `isspace` defines it.
    while (at < to && (bytes[at] == ' ' || (bytes[at] >= '\t' && bytes[at] <= '\r'))) {
      at++;
    }
    boolean minus = at < to && bytes[at] == '-';
    if (at < to && (minus || bytes[at] == '+')) {
      at++;
    }
    if (isWord(bytes, at, to, "inf")) {
      return number(minus, INFINITY, /* fraction= */ 0);
    }
    if (isWord(bytes, at, to, "nan")) {
      return nan(minus, payload(bytes, at + 3, to));
    }
    // `0x` starts a hexadecimal number only if a digit follows, directly or after the point, as in
    // `0xf` or `0x.8`. Otherwise the text is read as the decimal number 0.
    boolean hexadecimal =
        isWord(bytes, at, to, "0x")
            && (hex(bytes, at + 2, to) >= 0
                || (at + 2 < to && bytes[at + 2] == '.' && hex(bytes, at + 3, to) >= 0));
    Reading reading = new Reading(bytes, hexadecimal ? at + 2 : at, to, hexadecimal ? 16 : 10);
    if (!reading.read()) {
      return NOT_A_NUMBER_RANK;
    }
    return reading.rank(minus);
  }

  /// Whether the bytes at `at` begin with the lower-case `word`, ignoring their case.
  private static boolean isWord(byte[] bytes, int at, int to, String word) {
    if (to - at < word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      byte b = bytes[at + i];
      if ((b >= 'A' && b <= 'Z' ? b + ('a' - 'A') : b) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /// Returns the value of the hexadecimal digit at `at`, or -1 if there is none.
  private static int hex(byte[] bytes, int at, int to) {
    return at < to ? Character.digit(bytes[at], 16) : -1;
  }

  /// Parses the `(…)` that may follow `nan`, and returns the integer in it, capped at 2^64 - 1. As
  /// in C, the integer can be decimal, octal (`017`) or hexadecimal (`0xf`). Returns 0 if there are
  /// no brackets, or if they contain anything else.
  private static BigInteger payload(byte[] bytes, int from, int to) {
    if (from >= to || bytes[from] != '(') {
      return BigInteger.ZERO;
    }
    int at = from + 1;
    // The brackets may contain underscores, digits and letters. Base 36 covers the last two.
    while (at < to && (bytes[at] == '_' || Character.digit(bytes[at], 36) >= 0)) {
      at++;
    }
    if (at == to || bytes[at] != ')' || at - from > MAX_DIGITS) {
      return BigInteger.ZERO;
    }
    String text = new String(bytes, from + 1, at - from - 1, StandardCharsets.US_ASCII);
    boolean hexadecimal = text.matches("0[xX][0-9a-fA-F]+");
    if (!hexadecimal && !text.matches("0[0-7]*|[1-9][0-9]*")) {
      return BigInteger.ZERO;
    }
    int base = hexadecimal ? 16 : text.startsWith("0") ? 8 : 10;
    BigInteger maxPayload = BigInteger.TWO.pow(Long.SIZE).subtract(BigInteger.ONE);
    return new BigInteger(hexadecimal ? text.substring(2) : text, base).min(maxPayload);
  }

  /// Returns the rank of a NaN. GNU `sort` compares NaNs byte by byte as they are in memory, which
  /// is little-endian. So the order depends first on the payload's seven low bytes, starting with
  /// the lowest, then on its top six bits, and last on the sign.
  private static Place nan(boolean minus, BigInteger payload) {
    long bits = payload.longValue() & ((1L << PAYLOAD_BITS) - 1);
    long swapped = Long.reverseBytes(bits);
    // The last byte of `swapped` uses only six bits. Squeeze out the other two, to make room for
    // the sign.
    long order = (swapped >>> Byte.SIZE) << 6 | (swapped & 0x3f);
    return new Place(NAN, order << 1 | (minus ? 1 : 0));
  }

  /// Returns the rank of a number, in the layout that [Place] describes. Minus zero ranks as zero.
  ///
  /// @param exponent the biased exponent, which is 0 for zero and subnormal numbers
  /// @param fraction the significand without its leading bit
  private static Place number(boolean minus, int exponent, long fraction) {
    boolean zero = exponent == 0 && fraction == 0;
    // Bit 62 is the leading 1, bits 61 to 47 are the exponent, and the rest are the fraction's top
    // 47 bits.
    long upper =
        1L << (FRACTION_BITS - 1)
            | (long) exponent << (FRACTION_BITS - LOWER_BITS)
            | fraction >>> LOWER_BITS;
    long lower = fraction & ((1 << LOWER_BITS) - 1);
    if (minus && !zero) {
      return new Place(~upper & ((1L << FRACTION_BITS) - 1), ~lower & ((1 << LOWER_BITS) - 1));
    }
    return new Place(upper, lower);
  }

  /// Parses a significand, with an optional point, and an exponent.
  private static final class Reading {
    private final byte[] bytes;
    private final int to;
    private final int base;
    private int at;

    /// The significand's first `MAX_DIGITS` digits, without leading zeros or the point.
    private final StringBuilder digits = new StringBuilder();

    private boolean sawDigit;

    /// Whether a digit other than 0 was dropped because `digits` was full.
    private boolean droppedNonZero;

    /// The significand is the integer in `digits`, divided by `base` to this power. For `0.025`,
    /// `digits` is `25` and this is 3. It is negative if digits before the point were dropped.
    private long scale;

    Reading(byte[] bytes, int from, int to, int base) {
      this.bytes = bytes;
      this.at = from;
      this.to = to;
      this.base = base;
    }

    /// Reads the significand, and returns false if it has no digits.
    boolean read() {
      digits(/* afterPoint= */ false);
      if (at < to && bytes[at] == '.') {
        at++;
        digits(/* afterPoint= */ true);
      }
      return sawDigit;
    }

    private void digits(boolean afterPoint) {
      for (; at < to && Character.digit(bytes[at], base) >= 0; at++) {
        sawDigit = true;
        boolean kept = digits.length() < MAX_DIGITS;
        if (kept && !(digits.isEmpty() && bytes[at] == '0')) {
          digits.append((char) bytes[at]);
        }
        droppedNonZero |= !kept && bytes[at] != '0';
        // Keeping a digit after the point makes the integer in `digits` too large by a factor of
        // `base`, and dropping a digit before the point makes it too small. `scale` compensates.
        scale += afterPoint && kept ? 1 : 0;
        scale -= !afterPoint && !kept ? 1 : 0;
      }
    }

    /// Parses the exponent that follows the significand, or returns 0 if there is none. It begins
    /// with `e` for a power of 10 or, in a hexadecimal number, with `p` for a power of 2. Setting
    /// bit `0x20` converts the letter to lower case.
    private long exponent() {
      char letter = base == 16 ? 'p' : 'e';
      if (at >= to || (bytes[at] | 0x20) != letter) {
        return 0;
      }
      int next = at + 1;
      boolean minus = next < to && bytes[next] == '-';
      if (next < to && (minus || bytes[next] == '+')) {
        next++;
      }
      long exponent = 0;
      for (; next < to && bytes[next] >= '0' && bytes[next] <= '9'; next++) {
        exponent = Math.min(MAX_PARSED_EXPONENT, 10 * exponent + bytes[next] - '0');
      }
      return minus ? -exponent : exponent;
    }

    /// Parses the exponent, and returns the rank of the whole number. Call it after [#read].
    Place rank(boolean minus) {
      if (digits.isEmpty()) {
        return number(minus, /* exponent= */ 0, /* fraction= */ 0);
      }
      // Non-zero digits beyond `MAX_DIGITS` round in the same way as a single trailing 1.
      if (droppedNonZero) {
        digits.append('1');
        scale++;
      }
      BigInteger significand = new BigInteger(digits.toString(), base);
      boolean binary = base == 16;
      // The value is `significand * 10^power` or, for hexadecimal text, `significand * 2^power`.
      // Each hexadecimal digit is four bits.
      long power = exponent() - (binary ? 4 * scale : scale);
      // The approximate number of digits before the point, in base 2 or 10.
      long size = power + (binary ? significand.bitLength() : digits.length());
      // Skip the exact arithmetic for values that are clearly outside the representable range,
      // which is about 2^-16445 to 2^16384, or 10^-4951 to 10^4932.
      if (size > (binary ? 16_390 : 4_940)) {
        return number(minus, INFINITY, /* fraction= */ 0);
      }
      if (size < (binary ? -16_450 : -4_960)) {
        return number(minus, /* exponent= */ 0, /* fraction= */ 0);
      }
      BigInteger factor =
          binary
              ? BigInteger.ONE.shiftLeft((int) Math.abs(power))
              : BigInteger.TEN.pow((int) Math.abs(power));
      return power >= 0
          ? rounded(minus, significand.multiply(factor), BigInteger.ONE)
          : rounded(minus, significand, factor);
    }
  }

  /// Rounds the non-zero fraction `numerator / denominator` to the nearest representable number,
  /// and returns its rank.
  private static Place rounded(boolean minus, BigInteger numerator, BigInteger denominator) {
    // Multiply the fraction by 2^shift, so that its integer part has at least 66 bits: the 64 to
    // keep, and two more that decide the rounding. `divided` is that integer and the remainder.
    int shift = PRECISION + 2 - (numerator.bitLength() - denominator.bitLength());
    BigInteger[] divided =
        (shift >= 0 ? numerator.shiftLeft(shift) : numerator)
            .divideAndRemainder(shift >= 0 ? denominator : denominator.shiftLeft(-shift));
    // Append a "sticky" bit, which is set if the division left a remainder. It distinguishes an
    // exact tie from a value just above one. The value is now `exact * 2^(-shift - 1)`.
    BigInteger exact = divided[0].shiftLeft(1);
    exact = divided[1].signum() == 0 ? exact : exact.setBit(0);
    // Drop all but the top 64 bits, so that the value is `mantissa * 2^exponent`. A subnormal
    // number loses more bits, because its exponent can't go any lower.
    int drop = exact.bitLength() - PRECISION;
    int exponent = drop - shift - 1;
    if (exponent < MIN_EXPONENT) {
      drop += MIN_EXPONENT - exponent;
      exponent = MIN_EXPONENT;
    }
    BigInteger mantissa = exact.shiftRight(drop);
    // Round up if the dropped bits are more than half, or exactly half and the mantissa is odd.
    boolean half = exact.testBit(drop - 1);
    boolean more = exact.getLowestSetBit() < drop - 1;
    if (half && (more || mantissa.testBit(0))) {
      mantissa = mantissa.add(BigInteger.ONE);
    }
    // Rounding up may have carried into a 65th bit.
    if (mantissa.bitLength() > PRECISION) {
      mantissa = mantissa.shiftRight(1);
      exponent++;
    }
    // A normal number uses all 64 bits, and its biased exponent is 1 at `MIN_EXPONENT`. The mask
    // `Long.MAX_VALUE` below removes the mantissa's leading bit.
    boolean normal = mantissa.bitLength() == PRECISION;
    int biased = normal ? exponent - MIN_EXPONENT + 1 : 0;
    return biased >= INFINITY
        ? number(minus, INFINITY, /* fraction= */ 0)
        : number(minus, biased, mantissa.longValue() & Long.MAX_VALUE);
  }
}
