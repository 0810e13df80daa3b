package dev.millrace.wire.volume;

import java.nio.ByteBuffer;

/// One entry of a volume's index: the location of a chunk's record in the volume's segment files,
/// or the fact that the chunk is deleted.
///
/// ```
///   0  u64  local id
///   8  u64  sequence
///  16  u32  offset / 512
///  20  u32  segment number
///  24  u32  plain length; 0 for a deletion
///  28  u32  recovery length
/// ```
///
/// @param local the chunk's id within its volume
/// @param sequence increases with every record that is written to the volume
/// @param place the segment number and offset, packed so that places sort in the order in which
///   records are stored
/// @param recoveryBytes the length of the chunk's recovery header, which `catalog rebuild` uses
public record IndexEntry(long local, long sequence, long place, int plainBytes, int recoveryBytes) {
  public static final int BYTES = 32;

  public static long place(long segment, long offset) {
    return segment << Integer.SIZE | offset / RecordLayout.GRANULE_BYTES;
  }

  public long segment() {
    return place >>> Integer.SIZE;
  }

  public long offset() {
    return (place & 0xffff_ffffL) * RecordLayout.GRANULE_BYTES;
  }

  public boolean isDeletion() {
    return plainBytes == 0;
  }

  /// Reads the entry at `index` of a little-endian buffer.
  public static IndexEntry decode(ByteBuffer in, int index) {
    return new IndexEntry(
        in.getLong(index),
        in.getLong(index + 8),
        in.getLong(index + 16),
        in.getInt(index + 24),
        in.getInt(index + 28));
  }

  /// Appends the entry to a little-endian buffer.
  public void encode(ByteBuffer out) {
    out.putLong(local).putLong(sequence).putLong(place).putInt(plainBytes).putInt(recoveryBytes);
  }
}
