package dev.millrace.base.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/// Decodes the fields of a tar header block (POSIX.1-2017, `pax`, "ustar Interchange Format"). The
/// methods that return a number throw `NumberFormatException` if the field is malformed.
///
/// | Offset | Length | Field |
/// |---|---|---|
/// | 0 | 100 | name |
/// | 100 | 8 | mode |
/// | 124 | 12 | size |
/// | 136 | 12 | modification time |
/// | 148 | 8 | checksum |
/// | 156 | 1 | type |
/// | 157 | 100 | link target |
/// | 257 | 6 | `ustar` and a NUL in the POSIX format, but not in GNU's |
/// | 345 | 155 | name prefix, in the POSIX format |
/// | 482 | 1 | in a GNU sparse entry, whether its map continues in the next block |
final class TarHeader {
  static final int BYTES = 512;

  private static final int CHECKSUM = 148;
  private static final int CHECKSUM_BYTES = 8;

  private final byte[] block;

  TarHeader(byte[] block) {
    this.block = block;
  }

  /// Whether the block is complete, and its checksum is the sum of its bytes, with the checksum's
  /// own field counted as spaces. Some old programs add the bytes as signed numbers.
  boolean isValid() {
    if (block.length != BYTES) {
      return false;
    }
    int unsigned = 0;
    int signed = 0;
    for (int i = 0; i < BYTES; i++) {
      byte b = i >= CHECKSUM && i < CHECKSUM + CHECKSUM_BYTES ? (byte) ' ' : block[i];
      unsigned += b & 0xff;
      signed += b;
    }
    try {
      long stored = number(CHECKSUM, CHECKSUM_BYTES);
      return stored == unsigned || stored == signed;
    } catch (NumberFormatException _) {
      return false;
    }
  }

  boolean isPosix() {
    return text(257, 6).equals("ustar");
  }

  String name() {
    String prefix = isPosix() ? text(345, 155) : "";
    return prefix.isEmpty() ? text(0, 100) : prefix + "/" + text(0, 100);
  }

  int mode() {
    return (int) number(100, 8);
  }

  long sizeBytes() {
    return number(124, 12);
  }

  long modifiedSeconds() {
    return number(136, 12);
  }

  char type() {
    return (char) (block[156] & 0xff);
  }

  String target() {
    return text(157, 100);
  }

  boolean sparseMapContinues() {
    return type() == 'S' && block[482] != 0;
  }

  /// Reads octal digits with optional spaces around them. If the field's top bit is set, the other
  /// bits are a big-endian number in two's complement instead, which is a GNU extension.
  private long number(int offset, int length) {
    if (block[offset] < 0) {
      long value = (byte) (block[offset] << 1) >> 1;
      for (int i = offset + 1; i < offset + length; i++) {
        if (value != value << 8 >> 8) {
          throw new NumberFormatException("more than 64 bits");
        }
        value = (value << 8) | (block[i] & 0xff);
      }
      return value;
    }
    String digits = text(offset, length).strip();
    return digits.isEmpty() ? 0 : Long.parseUnsignedLong(digits, 8);
  }

  private String text(int offset, int length) {
    int end = offset;
    while (end < offset + length && block[end] != 0) {
      end++;
    }
    return new String(block, offset, end - offset, ISO_8859_1);
  }
}
