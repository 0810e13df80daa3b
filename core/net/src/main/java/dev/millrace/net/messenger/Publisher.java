package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.zeromq.ZMQ.Socket;
import zmq.ZMQ;

/// The ZeroMQ `PUB` socket through which a process broadcasts messages to cluster members. Only
/// members may subscribe. It is bound to an ephemeral port while there is something to publish.
/// Confined to the event loop thread, except for [#port].
final class Publisher {
  /// The authentication (ZAP) domain by which the [ZapAuthenticator] recognizes subscribers'
  /// handshakes.
  static final String DOMAIN = "subscribers";

  private final InetAddress address;
  private final MemberKeys memberKeys;
  private final Sockets sockets;

  /// Limits the number of subscribers. [PendingConnections] limits the connections that haven't
  /// sent a message yet, and subscribers never send one. An evicted subscriber subscribes again.
  private final PendingConnections subscribers;

  private final Set<Bytes> subscriberKeys = new HashSet<>();
  private @Nullable Socket socket;
  private volatile int port;

  Publisher(
      InetAddress address, MemberKeys memberKeys, Sockets sockets, PendingConnections subscribers) {
    this.address = address;
    this.memberKeys = memberKeys;
    this.sockets = sockets;
    this.subscribers = subscribers;
  }

  /// The port of the socket, or 0 while nothing is published.
  int port() {
    return port;
  }

  /// Records a subscriber, so that it can be disconnected if its node is removed from the cluster.
  void admit(Bytes key) {
    subscriberKeys.add(key);
  }

  void publish(Bytes news) {
    // A subscriber whose key no longer belongs to a member must not receive this message.
    if (subscriberKeys.stream().anyMatch(key -> memberKeys.findByCurveKey(key).isEmpty())) {
      close(); // ZeroMQ can't close a single connection. The remaining members subscribe again.
    }
    if (socket == null) {
      socket = sockets.publisher();
      socket.base().setEventHook(subscribers::accepted, ZMQ.ZMQ_EVENT_ACCEPTED);
    }
    if (port == 0) {
      Sockets.bind(socket, new InetSocketAddress(address, 0));
      port = Sockets.port(socket);
    }
    Sockets.send(socket, List.of(news.toArray()));
  }

  /// Ends all subscriptions, and frees the port until the next [#publish].
  void close() {
    if (socket != null) {
      sockets.close(socket);
    }
    socket = null;
    port = 0;
    subscriberKeys.clear();
  }
}
