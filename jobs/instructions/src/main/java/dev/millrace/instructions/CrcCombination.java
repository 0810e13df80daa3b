package dev.millrace.instructions;

/// Computes the CRC of two joined byte sequences from their CRCs, without the bytes.
///
/// A CRC is a polynomial over GF(2) modulo a generator polynomial; each bit that follows multiplies
/// it by x. The CRC of A followed by n bytes B is therefore `crc(A) * x^(8n) + crc(B)`, where
/// addition is XOR. Polynomials have the lowest power in the highest bit, like the CRC itself.
public enum CrcCombination {
  /// The CRC of ZIP and gzip (RFC 1952, section 8).
  CRC32(0xEDB88320),
  /// Castagnoli's polynomial (RFC 3720, appendix B.4).
  CRC32C(0x82F63B78);

  private static final int ONE = 1 << 31;

  private final int polynomial;

  CrcCombination(int polynomial) {
    this.polynomial = polynomial;
  }

  /// Returns the CRC of two byte sequences joined together.
  ///
  /// @param first the CRC of the first sequence
  /// @param second the CRC of the second sequence
  /// @param secondBytes the length of the second sequence
  public int combine(int first, int second, long secondBytes) {
    // Compute x^(8 * secondBytes) by repeated squaring.
    int power = ONE;
    int square = ONE >>> Byte.SIZE; // x^8, for one byte
    for (long rest = secondBytes; rest != 0; rest >>>= 1, square = multiply(square, square)) {
      if ((rest & 1) != 0) {
        power = multiply(power, square);
      }
    }
    return multiply(first, power) ^ second;
  }

  /// Multiplies two polynomials modulo the generator. The loop visits the terms of `a` from x^0
  /// upwards by shifting each into the sign bit, while `shifted` holds `b` times that power of x.
  private int multiply(int a, int b) {
    int product = 0;
    int shifted = b;
    for (int rest = a; rest != 0; rest <<= 1) {
      if (rest < 0) {
        product ^= shifted;
      }
      shifted = (shifted >>> 1) ^ ((shifted & 1) != 0 ? polynomial : 0);
    }
    return product;
  }
}
