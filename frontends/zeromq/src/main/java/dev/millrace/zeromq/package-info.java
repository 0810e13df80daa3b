/// The gateway's frontend for programs that connect over ZeroMQ with a client key. It passes them
/// files and task inputs as plaintext.
///
/// Start with `ClientEndpoint`, which creates a `ClientHandler` for each connection. The handler
/// transfers files in small messages (pieces) through `PieceSender` and `PieceReceiver`, with a
/// `FlowControlWindow` for flow control. A client can also offer to run tasks. Such an external
/// program is a `ForeignWorker`, which the balancer (job scheduler) treats like any other worker,
/// and each attempt to run a task on it is a `ForeignTask`.
@NullMarked
package dev.millrace.zeromq;

import org.jspecify.annotations.NullMarked;
