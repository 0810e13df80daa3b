package dev.millrace.net.messenger;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.net.trust.Identity;
import dev.millrace.wire.message.Message;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.channels.SelectableChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.zeromq.SocketType;
import org.zeromq.ZContext;
import org.zeromq.ZMQ;
import org.zeromq.ZMQ.Socket;
import zmq.Msg;
import zmq.msg.MsgAllocator;

/// Creates and configures a process's ZeroMQ sockets, and provides the one poll in which the event
/// loop sleeps. Connections are encrypted with CURVE, ZeroMQ's security protocol, and authenticated
/// through ZAP, its authentication protocol.
///
/// Receive queues must never have a size limit, which ZeroMQ calls a high-water mark (HWM; 0 means
/// none). A full queue makes JeroMQ, the Java implementation, deliver messages as ciphertext,
/// without metadata (JeroMQ issue 1009). Millrace's own flow control bounds the queues instead.
final class Sockets {
  /// The handshake timeout. A handshake costs 45 ms of CPU time, so it takes seconds when 64 nodes
  /// connect at once.
  private static final int HANDSHAKE_MILLIS = 3000;

  /// An upper bound on the bytes that CURVE adds to a frame.
  private static final int CURVE_BYTES = 64;

  /// A reconnection interval so long that ZeroMQ effectively never reconnects by itself. Each new
  /// connection must start a new session, which an automatic reconnection wouldn't do.
  private static final int NEVER_MILLIS = 24 * 60 * 60 * 1000;

  private static final int KEEP_ALIVE_SECONDS = 30;

  /// The accept backlog. With ZeroMQ's default of 100, a few hundred silent connections delay all
  /// others for seconds.
  private static final int BACKLOG = 1024;

  /// The maximum number of frames kept from one message. The longest valid message, a ZAP request,
  /// has 7.
  private static final int FRAMES = 8;

  /// The maximum size of a frame from a subscriber, with little to spare beyond its handshake.
  private static final int SUBSCRIBER_FRAME_BYTES = 512;

  /// How many publications a subscriber may leave unread before it misses further ones.
  private static final int UNREAD_PUBLICATIONS = 64;

  private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);

  private final ZContext context = new ZContext();
  private final ZMQ.Poller poller = context.createPoller(8);
  private final LocalIdentity self;

  /// @param self this process's keys
  /// @param wakeupChannel ends a sleep in [#await] early when it becomes readable
  Sockets(LocalIdentity self, SelectableChannel wakeupChannel) {
    this.self = self;
    // A malformed handshake throws on ZeroMQ's own thread, which keeps running.
    context.setNotificationExceptionHandler(
        (_, e) -> LOG.warn("event=connection-failed reason=\"{}\"", e.toString()));
    poller.register(wakeupChannel, ZMQ.Poller.POLLIN);
  }

  /// A socket for one connection to `peer`, not connected yet.
  Socket dealer(Identity peer) {
    return client(SocketType.DEALER, peer);
  }

  /// Creates an unconnected socket that subscribes to everything that `peer` publishes.
  Socket subscriber(Identity peer) {
    Socket socket = client(SocketType.SUB, peer);
    socket.subscribe(ZMQ.SUBSCRIPTION_ALL);
    return socket;
  }

  private Socket client(SocketType type, Identity peer) {
    Socket socket = socket(type);
    socket.setSndHWM(0);
    socket.setReconnectIVL(NEVER_MILLIS);
    socket.setCurvePublicKey(self.identity().curveKey().toArray());
    socket.setCurveServerKey(peer.curveKey().toArray());
    return socket;
  }

  /// Creates the unbound socket that accepts connections from other nodes.
  ///
  /// @param maxUnreadMessages how many messages a peer may leave unread before sending to it fails
  Socket router(int maxUnreadMessages) {
    Socket socket = server(SocketType.ROUTER, maxUnreadMessages);
    socket.setRouterMandatory(true);
    // Otherwise ZeroMQ never reads, and never frees, a second connection with the same routing id.
    socket.setRouterHandover(true);
    return socket;
  }

  /// Creates the unbound socket that broadcasts to all subscribers.
  Socket publisher() {
    Socket socket = server(SocketType.PUB, UNREAD_PUBLICATIONS);
    // The domain tells the authenticator that a handshake comes from a subscriber.
    socket.setZAPDomain(Publisher.DOMAIN);
    socket.setMaxMsgSize(SUBSCRIBER_FRAME_BYTES);
    return socket;
  }

  private Socket server(SocketType type, int maxUnreadMessages) {
    Socket socket = socket(type);
    socket.setSndHWM(maxUnreadMessages);
    socket.setCurveServer(true);
    socket.setBacklog(BACKLOG);
    socket.setTCPKeepAlive(1);
    socket.setTCPKeepAliveIdle(KEEP_ALIVE_SECONDS);
    socket.setTCPKeepAliveInterval(KEEP_ALIVE_SECONDS);
    return socket;
  }

  private Socket socket(SocketType type) {
    Socket socket = context.createSocket(type);
    socket.setLinger(0);
    socket.setRcvHWM(0);
    socket.setHandshakeIvl(HANDSHAKE_MILLIS);
    socket.setMaxMsgSize(Message.PIECE_BYTES + CURVE_BYTES);
    // JeroMQ's check of the maximum size misses lengths of 2⁶³ and above, so this allocator checks
    // the length again. For an invalid length it returns an empty frame. CURVE rejects empty
    // frames, so ZeroMQ then closes the connection.
    MsgAllocator bounded = bytes -> new Msg(ReceiveLimiter.isFrame(bytes) ? bytes : 0);
    socket.base().setSocketOpt(zmq.ZMQ.ZMQ_MSG_ALLOCATOR, bounded);
    socket.setCurveSecretKey(self.secretKey().toArray());
    poller.register(socket, ZMQ.Poller.POLLIN);
    return socket;
  }

  /// Creates the unbound socket on which ZeroMQ asks whether a peer may connect (ZAP, RFC 27).
  Socket zap() {
    Socket socket = context.createSocket(SocketType.REP);
    socket.setLinger(0);
    poller.register(socket, ZMQ.Poller.POLLIN);
    return socket;
  }

  void close(Socket socket) {
    poller.unregister(socket);
    socket.close();
  }

  /// Sleeps until there is something to read, for at most `millis`.
  ///
  /// @return whether a socket has a message
  boolean await(long millis) {
    // `poll` counts the ready items. Item 0 is the wakeup channel, which isn't a socket and may be
    // reported even without a wakeup, so leave it out of the count.
    return poller.poll(millis) > (poller.pollin(0) ? 1 : 0);
  }

  void closeAll() {
    context.close();
  }

  static void connect(Socket socket, InetSocketAddress address) {
    socket.connect(endpoint(socket, address));
  }

  /// Binds a socket. Port 0 selects any free port.
  static void bind(Socket socket, InetSocketAddress address) {
    socket.bind(endpoint(socket, address));
  }

  /// Whether this routing id has the form that ZeroMQ generates: a zero byte followed by four more
  /// bytes. A routing id identifies one connection of a router socket, and a peer may choose its
  /// own, but ZeroMQ's RFC 23 reserves those that begin with a zero.
  static boolean isGenerated(Bytes route) {
    return route.length() == 1 + Integer.BYTES && route.toArray()[0] == 0;
  }

  /// The port that a socket is bound to.
  static int port(Socket socket) {
    String endpoint = socket.getLastEndpoint();
    return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
  }

  private static String endpoint(Socket socket, InetSocketAddress address) {
    // ZeroMQ would resolve a host name on the thread that serves all connections.
    Check.that(!address.isUnresolved(), "%s is not resolved", address);
    String host = address.getAddress().getHostAddress();
    String port = address.getPort() == 0 ? "*" : String.valueOf(address.getPort());
    boolean ipv6 = address.getAddress() instanceof Inet6Address;
    socket.setIPv6(ipv6);
    return "tcp://" + (ipv6 ? "[" + host + "]" : host) + ":" + port;
  }

  /// Returns the next received message, or null if there is none. A message with too many frames is
  /// truncated.
  static @Nullable List<Msg> receive(Socket socket) {
    Msg frame = socket.base().recv(ZMQ.DONTWAIT);
    if (frame == null) {
      return null;
    }
    List<Msg> frames = new ArrayList<>(FRAMES);
    frames.add(frame);
    while (frame != null && frame.hasMore()) {
      frame = socket.base().recv(ZMQ.DONTWAIT);
      if (frame != null && frames.size() < FRAMES) {
        frames.add(frame);
      }
    }
    return frames;
  }

  /// Sends a message without copying its frames, so they must not be modified afterwards.
  ///
  /// @return false if the message can't be sent, whether temporarily or permanently
  static boolean send(Socket socket, List<byte[]> frames) {
    for (int i = 0; i < frames.size(); i++) {
      int flags = ZMQ.DONTWAIT | (i < frames.size() - 1 ? ZMQ.SNDMORE : 0);
      if (!socket.base().send(new Msg(frames.get(i)), flags)) {
        return false;
      }
    }
    return true;
  }
}
