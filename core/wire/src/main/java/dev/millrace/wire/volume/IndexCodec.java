package dev.millrace.wire.volume;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads version 1 of a volume's `index` file, which is a snapshot of the index from when the
/// volume was last closed. Releases up to 0.2 write this version. Later releases read it once, and
/// replace it with an [IndexManifest].
///
/// A volume stores its chunks as records in append-only *segment* files. A *tombstone* is a record
/// that deletes a record in a *target* segment. The fields of each chunk are those of an
/// [IndexEntry].
///
/// ```
///   0  u64  magic "MRINDEX1"
///   8  u64  format version
///  16  u64  volume number
///  24  u64  next sequence
///  32  u64  number of segments
///  40  u64  number of chunks
///      for each segment:
///        u64  number, u64 nonce, u64 length
///        u64  number of target segments, for each: u64 target segment, u64 tombstone count
///      for each chunk:
///        u64  local id, u64 sequence
///        u32  offset / 512, u32 segment number
///        u32  plain length, u32 recovery length
///      u32  CRC32C of all preceding bytes
/// ```
///
/// A snapshot is valid only if its checksum is correct, and every segment in it exists with the
/// same nonce and at least the same length. Segments grow only at their end. If a volume was
/// changed after the snapshot, its index is therefore the snapshot plus the records beyond these
/// lengths.
public final class IndexCodec {
  public static final int HEADER_BYTES = 48;
  public static final int CHUNK_BYTES = 32;
  public static final int CRC_BYTES = 4;
  public static final int VERSION = 1;

  static final long MAGIC = 0x315845444E49524DL; // "MRINDEX1"
  private static final int SEGMENT_BYTES = 32;
  private static final int TOMBSTONES_BYTES = 16;
  private static final long MAX_SEGMENTS = 1 << 20;

  private IndexCodec() {}

  /// The state of a segment (one of the volume's append-only data files) in the snapshot.
  ///
  /// @param nonce the random number that identifies the segment file
  /// @param tombstones the number of tombstones (deletion records) in the segment, keyed by the
  ///   segment whose records they delete
  public record SegmentState(
      long number, long nonce, long lengthBytes, Map<Long, Integer> tombstones) {
    public SegmentState {
      tombstones = Map.copyOf(tombstones);
    }
  }

  /// The snapshot without the chunks.
  public record Head(
      long volumeNumber, long nextSequence, List<SegmentState> segments, long chunkCount) {
    public Head {
      segments = List.copyOf(segments);
    }

    /// The length of the head in bytes.
    public int encodedBytes() {
      int bytes = HEADER_BYTES;
      for (SegmentState segment : segments) {
        bytes += SEGMENT_BYTES + TOMBSTONES_BYTES * segment.tombstones().size();
      }
      return bytes;
    }
  }

  /// Reads the head from `in` (little-endian). The caller has verified the checksum.
  ///
  /// @return null when it has another format
  public static @Nullable Head decodeHead(ByteBuffer in) {
    if (in.remaining() < HEADER_BYTES || in.getLong() != MAGIC || in.getLong() != VERSION) {
      return null;
    }
    long volume = in.getLong();
    long nextSequence = in.getLong();
    long segmentCount = in.getLong();
    long chunkCount = in.getLong();
    if (segmentCount < 0 || segmentCount > MAX_SEGMENTS) {
      return null;
    }
    SegmentState[] segments = new SegmentState[(int) segmentCount];
    for (int i = 0; i < segments.length; i++) {
      if (in.remaining() < SEGMENT_BYTES) {
        return null;
      }
      long number = in.getLong();
      long nonce = in.getLong();
      long length = in.getLong();
      long tombstoneTargetCount = in.getLong();
      if (tombstoneTargetCount < 0 || tombstoneTargetCount > in.remaining() / TOMBSTONES_BYTES) {
        return null;
      }
      Map<Long, Integer> tombstones = new TreeMap<>();
      for (long k = 0; k < tombstoneTargetCount; k++) {
        tombstones.put(in.getLong(), (int) in.getLong());
      }
      segments[i] = new SegmentState(number, nonce, length, tombstones);
    }
    return new Head(volume, nextSequence, List.of(segments), chunkCount);
  }
}
