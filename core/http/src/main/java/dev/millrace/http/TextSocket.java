package dev.millrace.http;

import java.util.concurrent.CompletableFuture;

/// One end of a WebSocket (RFC 6455) that carries text messages. Thread-safe.
public interface TextSocket {
  /// Receives a socket's events. Calls are sequential, and nothing more is read while one is
  /// running.
  interface Listener {
    void opened(TextSocket socket);

    /// Called with each complete message. On the server's side, a binary message arrives as an
    /// empty string. On the client's side, it is dropped.
    void received(String message);

    /// Called when the connection has closed, including after an oversized message. May be called
    /// twice.
    void closed(String why);
  }

  /// Sends a message. The previous message must have been sent completely.
  CompletableFuture<?> send(String message);

  /// Ends the connection at once, and frees its memory.
  void abort();
}
