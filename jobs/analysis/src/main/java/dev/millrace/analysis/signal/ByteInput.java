package dev.millrace.analysis.signal;

import dev.millrace.tables.Source;

/// A buffered sequential reader for a file, starting at a given offset. Not thread-safe.
final class ByteInput {
  private final Source source;
  private final int bufferBytes;

  /// The file offset of the first byte that hasn't been read into `buffer` yet.
  private long position;

  private byte[] buffer = new byte[0];

  /// The index in `buffer` of the next byte to return.
  private int at;

  ByteInput(Source source, long offset, int bufferBytes) {
    this.source = source;
    this.position = offset;
    this.bufferBytes = bufferBytes;
  }

  long remaining() {
    return Math.max(0, source.sizeBytes() - position) + buffer.length - at;
  }

  /// The next byte, or 0 after the end.
  int next() {
    return at < buffer.length || fill() ? buffer[at++] & 0xff : 0;
  }

  /// The next number of 1 to 4 bytes in two's complement, with the low byte first.
  int readSigned(int bytes) {
    if (bytes == 2 && at + 2 <= buffer.length) {
      at += 2;
      return (buffer[at - 2] & 0xff) | (buffer[at - 1] << Byte.SIZE);
    }
    // Collect the bytes at the top of the `int`, so that the final shift extends the sign.
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      value = (value >>> Byte.SIZE) | (next() << 24);
    }
    return value >> (Integer.SIZE - Byte.SIZE * bytes);
  }

  /// Reads as many signed 16-bit numbers as are buffered, up to `maxCount`, and returns their
  /// count.
  int readShorts(int[] target, int maxCount) {
    int count = Math.min(maxCount, (buffer.length - at) / 2);
    for (int i = 0; i < count; i++) {
      target[i] = (buffer[at + 2 * i] & 0xff) | (buffer[at + 2 * i + 1] << Byte.SIZE);
    }
    at += 2 * count;
    return count;
  }

  private boolean fill() {
    buffer = source.bytes(position, bufferBytes);
    position += buffer.length;
    at = 0;
    return buffer.length > 0;
  }
}
