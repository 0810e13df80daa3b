package dev.millrace.model.cluster;

/// Whether a node is storing data normally or is being drained. This is stored in the Raft log.
public enum Standing {
  SERVING,
  /// The node's volumes are being moved to other nodes.
  DRAINING,
  /// The node holds no volume any more, and can be removed.
  DRAINED
}
