package dev.millrace.wire.access;

import dev.millrace.model.NodeId;

/// An access that a caller requests on one storage node.
public record ChunkUse(NodeId node, Access access) {}
