/// Cluster membership: the leader decides which nodes are admitted and which are alive.
///
/// Start with `NodeController`. A node's HELLO message is judged by `NodeAdmission`, and the result
/// is written to the registry in the catalog. `NodeWatch` then probes the node, feeds its
/// heartbeats and responses to `NodeTable`, and publishes a new cluster map whenever something
/// changes. The rules are pure functions of the registry, and every change starts with a
/// linearizable read, so a deposed leader can't admit anyone.
///
/// The package also has the vote on the cluster's time (`ClockPoll`) and the check for hung disks
/// (`DiskProbe`).
@NullMarked
package dev.millrace.cluster.member;

import org.jspecify.annotations.NullMarked;
