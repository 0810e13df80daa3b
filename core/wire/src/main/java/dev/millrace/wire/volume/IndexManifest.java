package dev.millrace.wire.volume;

import dev.millrace.wire.Crc;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Version 2 of a volume's `index` file. A volume stores its chunks in append-only *segment* files,
/// and its index entries in sorted files called *runs* ([IndexPage]). This manifest lists the runs,
/// and how much of each segment they cover. Release 0.2 ignores it, and writes version 1
/// ([IndexCodec]).
///
/// ```
///  u64 magic "MRINDEX1", u64 format version, u64 volume number, u64 next sequence, u64 chunk count
///  u64 place of the last record, u64 its local id XOR its sequence
///  u64 number of segments, for each:
///    u64 number, u64 nonce, u64 length, u64 live bytes, u64 flags (1 marked, 2 unsettled)
///    u64 number of target segments, for each: u64 target segment, u64 tombstone count
///  u64 number of runs, for each (newest first):
///    u64 number, u64 nonce, u64 entry count, u64 first local id, u64 last local id
///  u32 CRC32C of all preceding bytes
/// ```
///
/// A segment consists of *records*. Most records hold a chunk, which is identified within its
/// volume by a *local id*. A *tombstone* is a record that deletes an earlier record, and its
/// *target* is the segment that holds the deleted record. Each record has a *sequence* number, from
/// a counter that increases with every record written to the volume.
///
/// Each segment and run file contains a *nonce*. The manifest repeats it, in order to tell the file
/// apart from another one with the same number.
public record IndexManifest(
    long volumeNumber,
    long nextSequence,
    long chunkCount,
    LastRecord last,
    List<SegmentState> segments,
    List<Run> runs) {
  public static final int VERSION = 2;

  private static final int MARKED = 1;
  private static final int UNSETTLED = 2;

  public IndexManifest {
    segments = List.copyOf(segments);
    runs = List.copyOf(runs);
  }

  /// The last chunk or tombstone that the index covers. It distinguishes the volume from a copy
  /// that has since diverged.
  ///
  /// @param place the record's segment number in the upper 32 bits, and its offset in the lower 32,
  ///   as in [IndexEntry]. The offset is in granules, which are units of 512 bytes
  /// @param fingerprint the record's local id XOR its sequence
  public record LastRecord(long place, long fingerprint) {
    public static final LastRecord NONE = new LastRecord(0, 0);

    public long segment() {
      return place >>> Integer.SIZE;
    }

    public long offset() {
      return (place & 0xffff_ffffL) * RecordLayout.GRANULE_BYTES;
    }
  }

  /// The part of a segment that the index covers.
  ///
  /// @param liveBytes the size of the records whose chunks still exist
  /// @param marked whether the segment's last record is followed by a mark, a record that says how
  ///   much of the file is durable
  /// @param unsettled whether it may contain dead records that have no tombstone. An interrupted
  ///   compaction leaves such records when it has already copied their chunks to another segment
  /// @param tombstones the number of tombstones (deletion records) in the segment, keyed by their
  ///   target segment
  public record SegmentState(
      long number,
      long nonce,
      long lengthBytes,
      long liveBytes,
      boolean marked,
      boolean unsettled,
      Map<Long, Integer> tombstones) {
    public SegmentState {
      tombstones = Map.copyOf(tombstones);
    }
  }

  /// A file of sorted index entries, which is never empty.
  ///
  /// @param entries the number of entries
  /// @param firstLocal the local id of the first entry
  /// @param lastLocal the local id of the last entry
  public record Run(long number, long nonce, long entries, long firstLocal, long lastLocal) {}

  public IndexManifest with(List<Run> otherRuns) {
    return new IndexManifest(volumeNumber, nextSequence, chunkCount, last, segments, otherRuns);
  }

  public byte[] encode() {
    // Count the u64 fields in the layout: 9 fixed ones, 5 per run, 6 per segment, and 2 for each of
    // a segment's target segments.
    int words = 9 + 5 * runs.size();
    for (SegmentState segment : segments) {
      words += 6 + 2 * segment.tombstones().size();
    }
    ByteBuffer out =
        ByteBuffer.allocate(words * Long.BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(IndexCodec.MAGIC).putLong(VERSION).putLong(volumeNumber).putLong(nextSequence);
    out.putLong(chunkCount).putLong(last.place()).putLong(last.fingerprint());
    out.putLong(segments.size());
    for (SegmentState segment : segments) {
      out.putLong(segment.number()).putLong(segment.nonce()).putLong(segment.lengthBytes());
      out.putLong(segment.liveBytes());
      out.putLong((segment.marked() ? MARKED : 0) | (segment.unsettled() ? UNSETTLED : 0));
      out.putLong(segment.tombstones().size());
      new TreeMap<>(segment.tombstones())
          .forEach((target, count) -> out.putLong(target).putLong(count));
    }
    out.putLong(runs.size());
    for (Run run : runs) {
      out.putLong(run.number()).putLong(run.nonce()).putLong(run.entries());
      out.putLong(run.firstLocal()).putLong(run.lastLocal());
    }
    return out.putInt(Crc.of(out.array(), 0, out.position())).array();
  }

  /// Reads a manifest, or returns nothing when the bytes are damaged, or have another format.
  public static Optional<IndexManifest> decode(byte[] bytes) {
    int length = bytes.length - Integer.BYTES;
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (length < 0 || in.getInt(length) != Crc.of(bytes, 0, length)) {
      return Optional.empty();
    }
    try {
      boolean isSupportedFormat =
          in.limit(length).getLong() == IndexCodec.MAGIC && in.getLong() == VERSION;
      return isSupportedFormat ? Optional.of(decodeBody(in)) : Optional.empty();
    } catch (BufferUnderflowException _) {
      return Optional.empty();
    }
  }

  private static IndexManifest decodeBody(ByteBuffer in) {
    long volume = in.getLong();
    long nextSequence = in.getLong();
    long chunkCount = in.getLong();
    LastRecord last = new LastRecord(in.getLong(), in.getLong());
    List<SegmentState> segments = new ArrayList<>();
    for (long left = in.getLong(); left > 0; left--) {
      segments.add(decodeSegment(in));
    }
    List<Run> runs = new ArrayList<>();
    for (long left = in.getLong(); left > 0; left--) {
      runs.add(new Run(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
    return new IndexManifest(volume, nextSequence, chunkCount, last, segments, runs);
  }

  private static SegmentState decodeSegment(ByteBuffer in) {
    long number = in.getLong();
    long nonce = in.getLong();
    long length = in.getLong();
    long live = in.getLong();
    long flags = in.getLong();
    Map<Long, Integer> tombstones = new TreeMap<>();
    for (long left = in.getLong(); left > 0; left--) {
      tombstones.put(in.getLong(), (int) in.getLong());
    }
    return new SegmentState(
        number, nonce, length, live, (flags & MARKED) != 0, (flags & UNSETTLED) != 0, tombstones);
  }
}
