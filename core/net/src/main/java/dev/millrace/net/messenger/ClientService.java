package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.model.cluster.ClientKey;
import dev.millrace.wire.message.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Serves external programs that connect to a gateway's ZeroMQ port with a client key. Clients
/// aren't cluster members, and each connection is independent. Only [Handler#handle] may block.
public interface ClientService {
  /// Finds the valid client key with this public key.
  Optional<ClientKey> findByPublicKey(Bytes publicKey);

  /// Called with the first message of a connection.
  Handler begin(ClientKey key, Client client);

  /// The other end of a connection.
  interface Client {
    /// Sends a request to the client. Requests from one thread arrive in order.
    ///
    /// @param within the timeout that the client is told. The caller decides when to stop waiting
    /// @return a future that fails if the client responds with an error or the connection closes
    CompletableFuture<Message> sendRequest(Message request, Duration within);
  }

  /// Handles the requests and events of one client connection.
  interface Handler {
    /// Handles a request, on a virtual thread of its own. An exception is sent as an error
    /// response.
    Message handle(Message request);

    /// Called when a message was rejected before it reached this handler.
    void refused(DropReason reason);

    /// The connection has ended.
    void ended();
  }
}
