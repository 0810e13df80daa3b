package dev.millrace.analysis.signal;

import java.util.Arrays;
import java.util.Optional;

/// The formats of WFDB's signal files, as `signal(5)` describes them. Unless a format says
/// otherwise, samples are in two's complement, and the low byte comes first.
enum WfdbFormat {
  /// No samples are stored.
  NONE(0, 0),
  /// Each byte is the difference from the signal's previous sample.
  DIFFERENCES(8, 8),
  BITS_16(16, 16),
  BITS_24(24, 24),
  BITS_32(32, 32),
  HIGH_BYTE_FIRST(61, 16),
  /// Unsigned 8-bit samples, in which 128 stands for 0.
  OFFSET_8(80, 8),
  /// Unsigned 16-bit samples, in which 32,768 stands for 0.
  OFFSET_16(160, 16),
  /// Samples a and b in three bytes: a7..a0, b11..b8 a11..a8, b7..b0.
  PAIRS(212, 12),
  /// Samples a, b and c in two words of 16 bits: c4..c0 a9..a0 0, c9..c5 b9..b0 0.
  SPLIT_TRIPLES(310, 10),
  /// Samples a, b and c in a word of 32 bits: 0 0 c9..c0 b9..b0 a9..a0.
  TRIPLES(311, 10),
  FLAC_8(508, 8),
  FLAC_16(516, 16),
  FLAC_24(524, 24);

  private final int code;
  private final int bits;

  WfdbFormat(int code, int bits) {
    this.code = code;
    this.bits = bits;
  }

  static Optional<WfdbFormat> of(int code) {
    return Arrays.stream(values()).filter(format -> format.code == code).findAny();
  }

  int bits() {
    return bits;
  }

  boolean isFlac() {
    return code > 500;
  }

  /// Returns the sample value that marks a missing sample. It is the lowest value that the format
  /// can store, or the lowest 16-bit value for `DIFFERENCES`.
  int missingSampleCode() {
    return this == DIFFERENCES ? Short.MIN_VALUE : -1 << (bits - 1);
  }
}
