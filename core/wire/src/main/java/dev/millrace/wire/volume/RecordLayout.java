package dev.millrace.wire.volume;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import dev.millrace.wire.EncryptedChunk;

/// The layout of the record that stores a chunk in a volume's data file, as offsets from its start.
/// The record has a header, the recovery blob (encrypted data for `catalog rebuild`), a table of
/// frame checksums, and the frames (the chunk's encrypted blocks). The layout depends only on two
/// lengths.
///
/// @param plainBytes the chunk's plaintext size, from 1 byte to 8 MiB
/// @param recoveryBytes the length of the recovery blob, at most [#MAX_RECOVERY_BYTES]
public record RecordLayout(int plainBytes, int recoveryBytes) {
  /// Every record starts and ends at a multiple of this, so that a scan can find the next record
  /// after damage. This is the size of a disk sector, the smallest unit that a disk writes
  /// completely or not at all.
  public static final int GRANULE_BYTES = 512;

  /// Large records, and their first frames, start at a multiple of this, the size of a page.
  public static final int LARGE_ALIGNMENT_BYTES = 4096;

  /// A record counts as large if it has at least this many encrypted bytes.
  public static final int LARGE_BYTES = (int) (64 * ByteUnits.KIB);

  /// The maximum size of the recovery blob, which is the chunk's encrypted recovery header.
  public static final int MAX_RECOVERY_BYTES = (int) (16 * ByteUnits.KIB);

  public RecordLayout {
    Check.that(valid(plainBytes, recoveryBytes), "record of %d+%d", plainBytes, recoveryBytes);
  }

  static boolean valid(int plainBytes, int recoveryBytes) {
    return plainBytes > 0
        && plainBytes <= Limits.CHUNK_BYTES
        && recoveryBytes >= 0
        && recoveryBytes <= MAX_RECOVERY_BYTES;
  }

  public int encryptedBytes() {
    return EncryptedChunk.encryptedLength(plainBytes);
  }

  public int frameCount() {
    return EncryptedChunk.frameCount(plainBytes);
  }

  /// Whether the record and its first frame are aligned to a page.
  public boolean large() {
    return encryptedBytes() >= LARGE_BYTES;
  }

  /// The start of the record must be a multiple of this.
  public int alignmentBytes() {
    return large() ? LARGE_ALIGNMENT_BYTES : GRANULE_BYTES;
  }

  public int tableOffset() {
    return RecordCodec.HEADER_BYTES + recoveryBytes;
  }

  /// The total size of header, recovery blob and table of frame checksums.
  public int metaBytes() {
    return tableOffset() + Integer.BYTES * frameCount();
  }

  /// The offset of the first encrypted frame.
  public int dataOffset() {
    return large() ? (int) align(metaBytes(), LARGE_ALIGNMENT_BYTES) : metaBytes();
  }

  /// The start of frame `index`. For [#frameCount] this is the end of the last frame.
  public int frameOffset(int index) {
    return dataOffset() + Math.min(index * EncryptedChunk.ENCRYPTED_FRAME_BYTES, encryptedBytes());
  }

  /// The size of the record in its file.
  public int extentBytes() {
    return (int) align(dataOffset() + (long) encryptedBytes(), GRANULE_BYTES);
  }

  /// The smallest multiple of `unit` (a power of two) that is at least `value`.
  public static long align(long value, int unit) {
    return (value + unit - 1) & -unit;
  }
}
