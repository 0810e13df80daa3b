package dev.millrace.model.cluster;

/// Whether the leader is hearing from a node. `OPEN` is the normal state, in which the node has a
/// session with the leader and is responding. Liveness is not stored in the Raft log, so each new
/// leader determines it afresh.
public enum Liveness {
  /// The node has been admitted to the cluster, but hasn't opened its first session yet.
  JOINING,
  OPEN,
  /// The node has no session with the leader, or has been silent for a second (longer if it has had
  /// long silences recently). It gets no new volumes, and readers ask other nodes first.
  SUSPECT,
  /// The node has been silent for `cluster.lost-after`. The data that it stores no longer counts
  /// towards redundancy.
  LOST
}
