package dev.millrace.net.messenger;

import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Message;
import java.time.Duration;

/// Handles the requests that other nodes send. Each request runs on its own virtual thread, and may
/// block. An exception is sent as an error response.
public interface RequestHandler {
  /// Handles a request from a cluster member.
  ///
  /// @param within how much longer the sender will wait for the response
  Message handle(Identity from, Message request, Duration within);

  /// Handles a [dev.millrace.wire.message.MessageType#HELLO], the only request that a non-member
  /// node may send. Requests from programs with a client key go to [ClientService] instead.
  ///
  /// @param claimed the sender's identity. The ZeroMQ handshake has authenticated its public key,
  ///   but its node id is only a claim
  Message handleHello(Identity claimed, Message hello);
}
