/// Describes a cluster: its members, their roles and states, and its health reports.
///
/// Start with `ClusterMap`, which lists each `Member`. A member's `Standing` (serving or draining)
/// is stored in the Raft log, while its `Liveness` is observed by the current leader. The leader
/// combines the map with the nodes' own reports (`NodeUsage` and `Equipment`) and the counts of
/// files that are short of copies (`Redundancy`) into a `ClusterStatus`.
@NullMarked
package dev.millrace.model.cluster;

import org.jspecify.annotations.NullMarked;
