package dev.millrace.instructions.sort;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/// Parses numbers with the precision of C's `long double` on x86, so that they are ordered exactly
/// as by GNU `sort -g`. That type has a sign, 15 bits of exponent and 64 bits of precision (Intel
/// 64 and IA-32 Architectures Software Developer's Manual, vol. 1, section 4.2.2). Values are
/// rounded to the nearest representable number, with ties to even. The text has the syntax that C11
/// defines for `strtold` (section 7.22.1.3) in the C locale: decimal or hexadecimal, infinity, NaN.
///
/// The result is exact for any number of digits. After [#MAX_DIGITS] digits it only matters whether
/// any further digit is not 0.
///
/// A Java `double` is too coarse for this. For example, 2^64 is 18446744073709551616, and the next
/// representable number is 2^64 + 2. The text `18446744073709551617` lies halfway between them and
/// rounds to the even significand, so it compares equal to 2^64. `18446744073709551618` compares
/// greater. As doubles, all three would be equal.
final class LongDouble {
  /// A parsed value's rank in the order of `sort -g`. The rank is an unsigned number, split into
  /// its upper 63 bits and the remaining lower bits. From lowest to highest:
  ///
  /// - Text that is not a number has the rank 0.
  /// - A NaN has `upper` = 1, and `lower` holds its bits in the order in which they are in memory.
  /// - A number has 79 bits: a leading 1, the exponent (15 bits) and the fraction (63 bits). For a
  ///   negative number, all 79 bits are inverted.
  record Place(long upper, long lower) {}

  /// The number of significant digits that are kept. More are never needed, because the midpoint
  /// between two adjacent values has at most 11,514 digits.
  static final int MAX_DIGITS = 12_000;

  private static final int PRECISION = 64;
  private static final int BIAS = 16_383;

  /// The binary exponent of the smallest subnormal number.
  private static final int MIN_EXPONENT = 1 - BIAS - (PRECISION - 1);

  private static final int INFINITY = 0x7fff;
  private static final int FRACTION_BITS = 63;
  private static final int LOWER_BITS = 16;
  private static final long NAN = 1;
  private static final int PAYLOAD_BITS = 62;

  /// Exponents are clamped to this value, since anything larger means infinity or 0.
  private static final int MAX_PARSED_EXPONENT = 1_000_000_000;

  private static final Place NOT_A_NUMBER_RANK = new Place(0, 0);

  private LongDouble() {}

  /// Parses the number at the beginning of a byte range and returns its rank.
  static Place rank(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to && (bytes[at] == ' ' || (bytes[at] >= '\t' && bytes[at] <= '\r'))) {
      at++;
    }
    boolean minus = at < to && bytes[at] == '-';
    if (at < to && (minus || bytes[at] == '+')) {
      at++;
    }
    if (isWord(bytes, at, to, "inf")) {
      return number(minus, INFINITY, 0);
    }
    if (isWord(bytes, at, to, "nan")) {
      return nan(minus, payload(bytes, at + 3, to));
    }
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

  private static int hex(byte[] bytes, int at, int to) {
    return at < to ? Character.digit(bytes[at], 16) : -1;
  }

  /// The text in `nan(…)` as a number; 0 if it is not a number.
  private static BigInteger payload(byte[] bytes, int from, int to) {
    if (from >= to || bytes[from] != '(') {
      return BigInteger.ZERO;
    }
    int at = from + 1;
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

  /// Returns the rank of a NaN. GNU `sort` compares the bytes of NaNs, lowest first: seven bytes of
  /// the payload, then its remaining six bits, then the sign.
  private static Place nan(boolean minus, BigInteger payload) {
    long bits = payload.longValue() & ((1L << PAYLOAD_BITS) - 1);
    long swapped = Long.reverseBytes(bits);
    long order = (swapped >>> Byte.SIZE) << 6 | (swapped & 0x3f);
    return new Place(NAN, order << 1 | (minus ? 1 : 0));
  }

  /// Returns the rank of a number, in the layout that [Place] describes. Minus zero ranks as zero.
  ///
  /// @param exponent the biased exponent, which is 0 for zero and subnormal numbers
  /// @param fraction the significand without its leading bit
  private static Place number(boolean minus, int exponent, long fraction) {
    boolean zero = exponent == 0 && fraction == 0;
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
    private final StringBuilder digits = new StringBuilder();
    private boolean sawDigit;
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
      digits(false);
      if (at < to && bytes[at] == '.') {
        at++;
        digits(true);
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

    Place rank(boolean minus) {
      if (digits.isEmpty()) {
        return number(minus, 0, 0);
      }
      // Non-zero digits beyond `MAX_DIGITS` round in the same way as a single trailing 1.
      if (droppedNonZero) {
        digits.append('1');
        scale++;
      }
      BigInteger significand = new BigInteger(digits.toString(), base);
      boolean binary = base == 16;
      long power = exponent() - (binary ? 4 * scale : scale);
      // The approximate number of digits before the point, in base 2 or 10.
      long size = power + (binary ? significand.bitLength() : digits.length());
      // Skip the exact arithmetic for values that are clearly outside the representable range,
      // which is about 2^-16445 to 2^16384, or 10^-4951 to 10^4932.
      if (size > (binary ? 16_390 : 4_940)) {
        return number(minus, INFINITY, 0);
      }
      if (size < (binary ? -16_450 : -4_960)) {
        return number(minus, 0, 0);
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
    // Scale the fraction by 2^shift, so that its quotient has at least two bits to round away.
    int shift = PRECISION + 2 - (numerator.bitLength() - denominator.bitLength());
    BigInteger[] divided =
        (shift >= 0 ? numerator.shiftLeft(shift) : numerator)
            .divideAndRemainder(shift >= 0 ? denominator : denominator.shiftLeft(-shift));
    // Append a sticky bit, which is set if the division left a remainder.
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
    if (mantissa.bitLength() > PRECISION) {
      mantissa = mantissa.shiftRight(1);
      exponent++;
    }
    boolean normal = mantissa.bitLength() == PRECISION;
    int biased = normal ? exponent - MIN_EXPONENT + 1 : 0;
    return biased >= INFINITY
        ? number(minus, INFINITY, 0)
        : number(minus, biased, mantissa.longValue() & Long.MAX_VALUE);
  }
}
