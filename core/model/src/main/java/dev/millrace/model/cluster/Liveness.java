package dev.millrace.model.cluster;

/// Whether the leader is hearing from a node. Liveness is not stored in the Raft log, so each new
/// leader determines it afresh.
public enum Liveness {
  /// The node is admitted, and its first session is not open yet.
  JOINING,
  OPEN,
  /// The node has been silent for a second. It gets no new volumes, and readers ask other nodes
  /// first.
  SUSPECT,
  /// The node has been silent for `cluster.lost-after`. Its copies do not count.
  LOST
}
