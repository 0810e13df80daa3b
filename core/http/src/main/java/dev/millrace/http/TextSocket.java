package dev.millrace.http;

import java.util.concurrent.CompletableFuture;

/// One end of a WebSocket (RFC 6455) that carries text messages. Thread-safe.
public interface TextSocket {
  /// Hears what happens on a socket. Calls come one after the other, and nothing more is read while
  /// one runs.
  interface Listener {
    void opened(TextSocket socket);

    /// A whole message. One that is not text arrives as an empty text.
    void received(String message);

    /// The connection has ended, also after a message above the limit. May be called twice.
    void closed(String why);
  }

  /// Sends a message. The one before must be sent completely.
  CompletableFuture<?> send(String message);

  /// Ends the connection at once, and frees its memory.
  void abort();
}
