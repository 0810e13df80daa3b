package dev.millrace.wire;

import java.util.zip.CRC32C;

/// CRC32C (RFC 3720, appendix B.4) of byte ranges.
public final class Crc {
  private Crc() {}

  public static int of(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /// Tries to repair a single damaged byte in `bytes[offset, offset+length)`, by finding the change
  /// that makes `crc` match. Returns the byte's index within the range, or returns -1 and changes
  /// nothing if no single-byte change works.
  ///
  /// A wrong correction is unlikely in a range as short as a header. Several bytes would have to be
  /// damaged so that the result differs from another valid header in only one byte (1 in 100,000),
  /// and that header would also have to pass the caller's field checks.
  public static int correctByte(byte[] bytes, int offset, int length, int crc) {
    for (int i = offset; i < offset + length; i++) {
      byte found = bytes[i];
      for (int change = 1; change < 256; change++) {
        bytes[i] = (byte) (found ^ change);
        if (of(bytes, offset, length) == crc) {
          return i - offset;
        }
      }
      bytes[i] = found;
    }
    return -1;
  }
}
