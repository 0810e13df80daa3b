/// The formats of cluster membership: the handshake, join tokens, the registry and the cluster map.
///
/// Start with `Hello`. A node presents either a `JoinToken` or its `NodeStart` to a master, and
/// receives its `Certificates`. A member then sends `Ready` to open a session. The leader keeps the
/// membership in the `Registry`, polls each node with a `Probe`, and distributes the map as a
/// `SignedMap`.
@NullMarked
package dev.millrace.wire.member;

import org.jspecify.annotations.NullMarked;
