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
  /// A wrong correction is unlikely in a range as short as a header. It would take damage to
  /// several bytes that happens to leave the header one byte away from a matching checksum, which
  /// has a chance of 1 in 100,000. The wrongly corrected header would then still have to pass the
  /// caller's field checks.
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
