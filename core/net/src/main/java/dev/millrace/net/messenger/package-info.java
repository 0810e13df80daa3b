/// Control messages between nodes, carried by ZeroMQ with CURVE (RFC 23, 26, 27).
///
/// Start with `Messenger`, the request and response interface, and then read `ZmqMessenger`. A
/// caller's request passes through the `Inbox` to the event loop, which sends it on a
/// `MessageChannel` once credit is available, meaning that the peer has few enough outstanding
/// requests. On the peer, `InboundConnections` checks the sender's key against `ControlPortAccess`,
/// and a virtual thread calls the `RequestHandler`. Only the event loop may touch a socket, and
/// receive queues must never have a high-water mark (see `Sockets`).
@NullMarked
package dev.millrace.net.messenger;

import org.jspecify.annotations.NullMarked;
