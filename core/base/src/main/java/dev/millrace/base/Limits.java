package dev.millrace.base;

import java.time.Duration;

/// The limits that several modules share. The relations between them are checked when the class is
/// loaded.
public final class Limits {
  /// The plaintext size of a frame. A stored file is divided into chunks, and each chunk into
  /// frames, which are encrypted and verified individually.
  public static final int FRAME_BYTES = (int) (128 * ByteUnits.KIB);

  /// The plaintext size of a chunk, which is the unit in which files are assigned to storage nodes.
  public static final int CHUNK_BYTES = (int) (8 * ByteUnits.MIB);

  /// How much plaintext a writer in a cluster sends to one volume (a group of chunks that are
  /// stored on the same nodes) before it switches to another.
  public static final int RUN_BYTES = 8 * CHUNK_BYTES;

  /// Objects of up to this size have no chunks. They are stored, encrypted, in their record in the
  /// catalog (the metadata database).
  public static final int INLINE_BYTES = (int) (4 * ByteUnits.KIB);

  /// The maximum length of a key in UTF-8 bytes, as in S3.
  public static final int KEY_BYTES = 1024;

  /// The maximum number of entries in one page of any listing.
  public static final int PAGE_ENTRIES = 1000;

  /// The maximum encoded size of one page of a catalog result. A single larger entry gets its own
  /// page.
  public static final long PAGE_BYTES = ByteUnits.MIB;

  /// The maximum size of a version's user metadata, counting the UTF-8 bytes of all names and
  /// values, as in S3.
  public static final int METADATA_BYTES = (int) (2 * ByteUnits.KIB);

  static {
    Check.that(CHUNK_BYTES % FRAME_BYTES == 0, "a chunk is a whole number of frames");
    Check.that(INLINE_BYTES <= FRAME_BYTES, "an inline object is one frame");
  }

  /// How often a worker sweeps its local copies of stored files. It removes a copy that was unused
  /// for a whole period, so a copy is gone within two periods of its last use. The exception is an
  /// unpacked software environment, which may stay for a week unless its version is destroyed.
  public static final Duration WORKER_COPIES_PERIOD = Duration.ofMinutes(5);

  private Limits() {}
}
