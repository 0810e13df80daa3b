package dev.millrace.net.messenger;

import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Message;
import java.time.Duration;

/// Exchanges request and response messages of up to 64 KiB between nodes. The peer's
/// [RequestHandler] produces a response to every request. Thread-safe.
///
/// At most [#CREDIT] requests to a peer are outstanding at a time, and further requests wait.
/// Requests may be handled in any order, and are never sent twice.
public interface Messenger extends AutoCloseable {
  /// The maximum number of outstanding requests between two peers, in each direction.
  int CREDIT = 64;

  /// Sends a request and waits for the response.
  ///
  /// @throws dev.millrace.base.MillraceException whatever the peer's [RequestHandler] threw;
  ///   UNAVAILABLE if there is no connection and nothing was sent; TIMEOUT if the request was sent
  ///   but got no response, so it may have been executed; BUSY if too many requests are queued;
  ///   INTERRUPTED
  Message call(Identity peer, Message request, Duration within);

  /// Closes all connections, and fails the calls that are waiting for a response. Incoming requests
  /// that are being handled continue, but their responses are lost.
  @Override
  void close();
}
