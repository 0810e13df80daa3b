/// The gateway's frontend for programs that connect over ZeroMQ with a client key. It passes them
/// files and task inputs as plaintext.
///
/// Start with `ClientEndpoint`, which creates a `ClientHandler` for each connection. The handler
/// transfers files through `PieceSender` and `PieceReceiver`, with a `FlowControlWindow` for flow
/// control. A client that offers to run tasks becomes a `ForeignWorker`, which the balancer
/// schedules like any other worker, and each attempt is a `ForeignTask`.
@NullMarked
package dev.millrace.zeromq;

import org.jspecify.annotations.NullMarked;
