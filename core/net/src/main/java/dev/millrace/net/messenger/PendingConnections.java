package dev.millrace.net.messenger;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import zmq.ZMQ;

/// Limits the number of connections to one ZeroMQ port that haven't sent a message yet. JeroMQ (the
/// Java ZeroMQ library) doesn't limit their number, nor their lifetime once they have sent the
/// protocol greeting, and each uses up to 40 KiB. If there are too many, the host with the most
/// connections loses its oldest, so a flood from one host can't lock out others. Thread-safe.
final class PendingConnections {
  /// The maximum number of pending connections, which together use at most 10 MiB.
  static final int MAX_PENDING = 256;

  /// A connection that ZeroMQ has accepted.
  record Connection(InetAddress host, SocketChannel channel) {
    /// Shuts down the input, so that ZeroMQ sees end-of-stream and closes the connection on its own
    /// thread.
    void end() {
      try {
        channel.shutdownInput();
      } catch (IOException _) {
        // It has ended already.
      }
    }
  }

  private final Runnable onEviction;

  /// The connections by their address in the form of ZeroMQ's `Peer-Address`, the oldest first.
  @GuardedBy("this")
  private final SequencedMap<String, Connection> waiting = new LinkedHashMap<>();

  /// Creates an empty set.
  ///
  /// @param onEviction called for each connection that is evicted
  PendingConnections(Runnable onEviction) {
    this.onEviction = onEviction;
  }

  /// Registers the connection from a `ZMQ_EVENT_ACCEPTED` event.
  synchronized void accepted(ZMQ.Event event) {
    SocketChannel channel = (SocketChannel) event.arg;
    if (!(channel.socket().getRemoteSocketAddress() instanceof InetSocketAddress peer)) {
      return; // It was closed at once.
    }
    String address = peer.getAddress().getHostAddress() + ":" + peer.getPort();
    // Replace any connection with the same remote address. There can be one, because a peer can
    // connect from one port to several addresses of this machine.
    remove(address).ifPresent(Connection::end);
    waiting.put(address, new Connection(peer.getAddress(), channel));
    if (waiting.size() > MAX_PENDING) {
      waiting.values().removeIf(connection -> !connection.channel().isOpen());
    }
    if (waiting.size() > MAX_PENDING) {
      remove(oldestOfBusiestHost()).ifPresent(Connection::end);
      onEviction.run();
    }
  }

  @GuardedBy("this")
  private String oldestOfBusiestHost() {
    // Count from the newest connection to the oldest. The busiest host reaches its highest count at
    // its oldest connection, and `>=` resolves a tie between hosts in favour of the older one.
    Map<InetAddress, Integer> counts = new HashMap<>();
    String oldest = "";
    int most = 0;
    for (Map.Entry<String, Connection> entry : waiting.reversed().entrySet()) {
      int count = counts.merge(entry.getValue().host(), 1, Integer::sum);
      if (count >= most) {
        most = count;
        oldest = entry.getKey();
      }
    }
    return oldest;
  }

  /// Removes a connection from the pending set. The caller becomes responsible for closing it.
  synchronized Optional<Connection> remove(String address) {
    return Optional.ofNullable(waiting.remove(address));
  }
}
