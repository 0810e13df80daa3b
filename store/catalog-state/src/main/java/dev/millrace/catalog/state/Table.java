package dev.millrace.catalog.state;

/// The catalog's tables. Each is a map from bytes to bytes, sorted by unsigned byte order. Numbers
/// in keys are big-endian. [Keys] builds the keys, and `wire.catalog` encodes the values.
public enum Table {
  /// Counters, marks and general records by name, and the [JobIndex].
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
  /// Version id → its bucket, key and sequence.
  VERSION_IDS("version_ids"),
  /// Volume number → volume.
  VOLUMES("volumes"),
  /// Chunk → its reference count, which is at least 1. The extents of versions, task results and
  /// held inputs each count as a reference.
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
  /// Kin digest (SHA-256), complemented job id → empty. This indexes the jobs in [#PARTS], newest
  /// first, by the digest shared by jobs that can reuse each other's parts.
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
