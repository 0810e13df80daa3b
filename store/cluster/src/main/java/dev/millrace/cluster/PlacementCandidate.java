package dev.millrace.cluster;

import dev.millrace.model.NodeId;

/// A node that could hold a volume.
///
/// @param failureDomain the group of nodes that could fail together with this node, such as a
///   machine or a rack
/// @param roomBytes the free space on the node's best disk, excluding the headroom, or 0 if it
///   accepts no writes
record PlacementCandidate(NodeId node, String failureDomain, long roomBytes) {}
