package dev.millrace.http;

import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.IO;

/// Tracks a connector's open connections, so that all are closed when it stops, including those
/// that Jetty's selector doesn't know about yet. Otherwise their clients would wait for a response
/// for as long as the process lives. Thread-safe.
final class AcceptedChannels {
  private final Set<Object> open = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  void accepted(SocketChannel channel) {
    open.add(channel);
    if (stopped) {
      IO.close(channel);
    }
  }

  void closed(EndPoint endPoint) {
    open.remove(endPoint.getTransport());
  }

  /// Closes all open connections, and from now on every new one.
  void closeAll() {
    stopped = true;
    for (Object channel : open) {
      IO.close((SocketChannel) channel);
    }
  }
}
