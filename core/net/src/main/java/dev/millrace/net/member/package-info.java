/// A node's membership in its cluster: its credentials, its copy of the cluster map, and its
/// sessions with the masters.
///
/// Start with `Membership`. `Enrollment` founds or joins a cluster once, and stores the keys,
/// certificates and map in the home. On every start, `SessionClient` opens a session with each
/// master's `SessionListener` by exchanging HELLO, WELCOME, READY and OPEN. The node then sends
/// heartbeats and fetches each new map into `ClusterMapCache`. Only the leader's `Registrar` admits
/// or permanently rejects a node, and a node accepts only maps that are signed and newer than its
/// own.
@NullMarked
package dev.millrace.net.member;

import org.jspecify.annotations.NullMarked;
