package dev.millrace.analysis.signal;

import java.util.stream.IntStream;
import java.util.zip.DataFormatException;

/// Reads a FLAC stream bit by bit, most significant bit first, and computes each frame's CRC-16.
/// Not thread-safe.
final class FlacBits {
  private static final int POLYNOMIAL = 0x8005;
  private static final int[] CRC = IntStream.range(0, 256).map(FlacBits::crcOf).toArray();

  private final ByteInput bytes;

  /// The bytes that were read last. Only the lowest `heldBits` bits haven't been returned yet.
  private long held;

  private int heldBits;
  private int crc;

  FlacBits(ByteInput bytes) {
    this.bytes = bytes;
  }

  boolean atEnd() {
    return bytes.remaining() == 0;
  }

  /// The next 0 to 32 bits.
  int unsigned(int count) throws DataFormatException {
    for (; heldBits < count; heldBits += Byte.SIZE) {
      require(!atEnd());
      int next = bytes.next();
      held = (held << Byte.SIZE) | next;
      crc = ((crc << Byte.SIZE) & 0xffff) ^ CRC[(crc >> Byte.SIZE) ^ next];
    }
    heldBits -= count;
    return (int) ((held >> heldBits) & ((1L << count) - 1));
  }

  /// The next `count` bits as a two's complement number. The two shifts extend its sign.
  int signed(int count) throws DataFormatException {
    return (unsigned(count) << (Integer.SIZE - count)) >> (Integer.SIZE - count);
  }

  /// Reads a unary code: the number of 0 bits before the next 1 bit.
  int unary() throws DataFormatException {
    int zeros = 0;
    while (unsigned(1) == 0) {
      zeros++;
    }
    return zeros;
  }

  void skipBytes(int count) throws DataFormatException {
    for (int i = 0; i < count; i++) {
      unsigned(Byte.SIZE);
    }
  }

  void beginFrame() {
    crc = 0;
  }

  /// Reads the padding and the CRC-16 of a frame, and checks it.
  void endFrame() throws DataFormatException {
    // Discard the padding bits. Feeding a correct checksum into the running CRC makes it 0.
    heldBits = 0;
    skipBytes(2);
    require(crc == 0);
  }

  static void require(boolean valid) throws DataFormatException {
    if (!valid) {
      throw new DataFormatException();
    }
  }

  private static int crcOf(int value) {
    int crc = value << Byte.SIZE;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : POLYNOMIAL);
    }
    return crc & 0xffff;
  }
}
