/// Remote procedure calls between the nodes of a cluster.
///
/// Start with `Peers`, the calling side, and `Procedures`, the serving side. `NetworkPeers` sends
/// each call either over mutual TLS to the peer's `DataPort` or through the messenger to its
/// control port. There, `Procedures` checks the caller's roles and runs the handler. `LeaderSearch`
/// finds the leader, and `RemoteCatalog` builds the catalog client on top of it. Keep the
/// distinction between UNAVAILABLE (the call was not executed) and TIMEOUT (it may have been),
/// because retries depend on it.
@NullMarked
package dev.millrace.net.peer;

import org.jspecify.annotations.NullMarked;
