package dev.millrace.catalog.state;

/// The catalog's tables. Each is a map from bytes to bytes, sorted by unsigned byte order, and is
/// described below as key → value. Numbers in keys are big-endian, and a complemented id has its
/// bits inverted so that the newest sorts first. [Keys] builds the keys, and `wire.catalog` encodes
/// the values.
public enum Table {
  /// Name → counters, the general-purpose records (`StoredRecord`) and other bookkeeping rows,
  /// including the [JobIndex].
  META("meta"),
  /// Bucket name → bucket.
  BUCKETS("buckets"),
  /// Bucket id, key → the listing fields of the current version. A key whose current version is a
  /// delete marker is in [#DELETED] instead, so that a bucket full of deleted keys lists as fast as
  /// an empty one.
  OBJECTS("objects"),
  /// Bucket id, key → the delete marker that is the current version.
  DELETED("deleted"),
  /// Bucket id, key, 0x00, descending sequence → the whole version.
  VERSIONS("versions"),
  /// Version id → its bucket, key and sequence. An imported version may have a second, empty row,
  /// whose key contains the id that it had at its source.
  VERSION_IDS("version_ids"),
  /// Volume number → volume.
  VOLUMES("volumes"),
  /// Chunk → its reference count, which is at least 1. Each extent of a version, of a task result
  /// or of an input in `HELD` counts as a reference.
  CHUNKS("chunks"),
  /// Unreferenced chunks, whose bytes can be freed. The values are empty.
  GARBAGE("garbage"),
  /// Chunks that must never be referenced again, with the time at which each was condemned so that
  /// its mark can eventually be dropped.
  CONDEMNED("condemned"),
  /// Session of a process that sends commands → the outcomes of the commands that it may resend.
  SESSIONS("sessions"),
  /// Complemented job id (so: newest first) → job.
  JOBS("jobs"),
  /// Complemented job id, task number → task result.
  TASKS("tasks"),
  /// Complemented job id, input number → the input's chunks, which the job holds until it ends.
  HELD("held"),
  /// Result key (SHA-256) → the recorded result that an identical job reuses. The job that computed
  /// it is in [#JOBS].
  RESULTS("results"),
  /// Complemented job id, descendant id → empty. A descendant is a version that the job produced,
  /// or another job that reused or read its result. A job's record is kept while it has any
  /// descendant.
  DESCENDANTS("descendants"),
  /// Complemented job id → which parts of the job's result belong to which inputs.
  PARTS("parts"),
  /// Kin digest (SHA-256), complemented job id → empty. Jobs have the same kin digest if they can
  /// reuse parts of each other's results. This table indexes the jobs in [#PARTS] by that digest,
  /// newest first.
  KIN("kin");

  private final String storedName;

  Table(String storedName) {
    this.storedName = storedName;
  }

  /// The table's stable name in storage.
  public String storedName() {
    return storedName;
  }
}
