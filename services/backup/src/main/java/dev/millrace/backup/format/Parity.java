package dev.millrace.backup.format;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// The error-correcting code at the end of every backup file. Snapshots share their data, so one
/// flipped bit would otherwise damage all of them, and the store may no longer have what is needed
/// to repair it.
///
/// ```
/// | payload | zeros | payload length 4 | XOR of the blocks | CRC32C of each block: 64 × 4 |
/// |------ 64 blocks of one size -------|
/// ```
///
/// Sizes are in bytes. Any damage within one block is corrected: the checksums show which block is
/// damaged, and the XOR of all other blocks, including the XOR block, restores it.
///
/// In this class, `block` is the size of one block, and the *trailer* is the XOR block together
/// with the checksums.
final class Parity {

  private static final int BLOCKS = 64;
  private static final int CHECKSUM_BYTES = BLOCKS * Integer.BYTES;
  private static final int STEP_BYTES = 8 << 10;

  private Parity() {}

  static int fileBytes(int payloadBytes) {
    return Math.ceilDiv(payloadBytes + Integer.BYTES, BLOCKS) * (BLOCKS + 1) + CHECKSUM_BYTES;
  }

  /// Completes a file whose payload is at its beginning, and returns its length.
  static int append(byte[] file, int payloadBytes) {
    int length = fileBytes(payloadBytes);
    int block = blockBytes(length);
    Arrays.fill(file, payloadBytes, length, (byte) 0);
    ByteBuffer.wrap(file).putInt(BLOCKS * block - Integer.BYTES, payloadBytes);
    writeTrailer(file, block);
    return length;
  }

  /// Returns the payload length of a file that [#correct] found intact or was able to correct.
  static int payloadBytes(byte[] file, int length) {
    return ByteBuffer.wrap(file).getInt(BLOCKS * blockBytes(length) - Integer.BYTES);
  }

  /// Checks a file, and corrects it in place if it can.
  static Integrity correct(byte[] file, int length) {
    int block = blockBytes(length);
    if (block < 1 || block * (BLOCKS + 1) + CHECKSUM_BYTES != length) {
      return Integrity.LOST;
    }
    int[] bad =
        IntStream.range(0, BLOCKS)
            .filter(
                i -> checksum(file, block, i) != ByteBuffer.wrap(file).getInt(checksumAt(block, i)))
            .toArray();
    if (bad.length > 1) {
      return Integrity.LOST;
    }
    if (bad.length == 1) {
      rebuild(file, block, bad[0]);
    }
    // Recompute the trailer. Comparing it with the stored one detects damage in the trailer itself.
    byte[] trailer = Arrays.copyOfRange(file, BLOCKS * block, length);
    writeTrailer(file, block);
    int payloadBytes = payloadBytes(file, length);
    if (payloadBytes < 0 || payloadBytes > length || fileBytes(payloadBytes) != length) {
      return Integrity.LOST;
    }
    return bad.length == 0
            && Arrays.equals(trailer, 0, trailer.length, file, BLOCKS * block, length)
        ? Integrity.INTACT
        : Integrity.CORRECTED;
  }

  private static void writeTrailer(byte[] file, int block) {
    rebuild(file, block, BLOCKS);
    for (int i = 0; i < BLOCKS; i++) {
      ByteBuffer.wrap(file).putInt(checksumAt(block, i), checksum(file, block, i));
    }
  }

  /// Makes one of the 65 blocks the XOR of the others.
  private static void rebuild(byte[] file, int block, int index) {
    byte[] sum = new byte[STEP_BYTES];
    byte[] part = new byte[STEP_BYTES];
    for (int from = 0; from < block; from += STEP_BYTES) {
      int length = Math.min(STEP_BYTES, block - from);
      Arrays.fill(sum, (byte) 0);
      for (int other = 0; other <= BLOCKS; other++) {
        if (other != index) {
          // The JIT compiler vectorises the XOR only if both arrays use the same index.
          System.arraycopy(file, other * block + from, part, 0, length);
          xor(sum, part, length);
        }
      }
      System.arraycopy(sum, 0, file, index * block + from, length);
    }
  }

  private static void xor(byte[] sum, byte[] part, int length) {
    for (int i = 0; i < length; i++) {
      sum[i] ^= part[i];
    }
  }

  private static int blockBytes(int fileBytes) {
    return (fileBytes - CHECKSUM_BYTES) / (BLOCKS + 1);
  }

  private static int checksumAt(int block, int index) {
    return (BLOCKS + 1) * block + index * Integer.BYTES;
  }

  private static int checksum(byte[] file, int block, int index) {
    CRC32C crc = new CRC32C();
    crc.update(file, index * block, block);
    return (int) crc.getValue();
  }
}
