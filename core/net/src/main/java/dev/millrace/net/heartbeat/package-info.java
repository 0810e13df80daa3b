/// UDP heartbeats from every node to all masters, and the masters' echoes.
///
/// Start with `HeartbeatService`, which owns the socket and its thread. Once a session is open,
/// `HeartbeatChannel` numbers and authenticates that peer's heartbeats with the session key.
/// Accepted heartbeats and echoes go to the node's `HeartbeatListener`, which must not block,
/// because it runs on the thread that also sends this node's heartbeats.
@NullMarked
package dev.millrace.net.heartbeat;

import org.jspecify.annotations.NullMarked;
