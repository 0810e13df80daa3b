package dev.millrace.http;

import dev.millrace.base.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/// Discards the rest of a request body after an early response (RFC 9112 section 9.6). Closing a
/// socket with unread data resets the connection, and the client may then lose the response, which
/// nginx reports as 502.
final class LingeringClose {
  private static final Duration MAX_LINGER = Duration.ofSeconds(10);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);
  private static final int READS_BEFORE_RESPONSE = 16;
  private static final int BUFFER_BYTES = 16 << 10;

  private LingeringClose() {}

  /// Discards the part of the body that has already arrived, and returns whether that was all of
  /// it. Unlike [Request#consumeAvailable], this method leaves the rest readable.
  static boolean discardAvailable(Request request) {
    for (int i = 0; i < READS_BEFORE_RESPONSE; i++) {
      Content.Chunk chunk = request.read();
      if (chunk == null || Content.Chunk.isFailure(chunk)) {
        return false;
      }
      chunk.release();
      if (chunk.isLast()) {
        return true;
      }
    }
    return false;
  }

  /// Discards the body until it ends, the sender pauses or disconnects, or the time limit expires.
  static void discardRest(Request request) {
    request
        .getConnectionMetaData()
        .getConnection()
        .getEndPoint()
        .setIdleTimeout(IDLE_TIMEOUT.toMillis());
    long start = Clock.system().nanoTime();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream rest = Content.Source.asInputStream(request)) {
      boolean more = true;
      while (more && Clock.system().nanoTime() - start < MAX_LINGER.toNanos()) {
        more = rest.read(buffer) >= 0;
      }
    } catch (IOException | RuntimeException _) {
      // The response has been sent, and the connection closes either way.
    }
  }
}
