package dev.millrace.net.messenger;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.zeromq.ZMQ.Socket;
import zmq.SocketBase;
import zmq.ZMQ;

/// Gives each connection of a ZeroMQ socket its own [ReceiveLimiter], although JeroMQ (the Java
/// ZeroMQ library) has only per-socket options.
///
/// This works because JeroMQ 0.6.0 rereads the socket's options for each connection, on its single
/// I/O thread. This class changes two options between those reads:
///
/// 1. JeroMQ reads the allocator option just before it reports a connection's greeting, the first
///    step of the handshake. After each greeting, this class installs a new limiter as the
///    allocator, ready for the next connection.
/// 2. JeroMQ reads the authentication (ZAP) domain option after it has decrypted the handshake's
///    INITIATE frame. At that moment, the connection's limiter sets the domain to its own unique
///    name.
///
/// The domain in the authentication request then identifies the connection's limiter. Once the
/// messenger knows who the peer is, it looks the limiter up with [#named] and raises its limit.
final class ReceiveLimiters {
  private final SocketBase socket;
  private final Runnable onLimitExceeded;

  /// The limiters by name. The references are weak, so that a limiter lives only as long as its
  /// connection holds it.
  private final Map<String, WeakReference<ReceiveLimiter>> limitersByDomain =
      new ConcurrentHashMap<>();

  private long limitersCreated;

  /// Call this constructor before the socket is bound.
  ReceiveLimiters(Socket socket, Runnable onLimitExceeded) {
    this.socket = socket.base();
    this.onLimitExceeded = onLimitExceeded;
    prepareNext();
  }

  /// Prepares the limiter of the next connection. Call it at each `ZMQ_EVENT_HANDSHAKE_PROTOCOL`.
  void prepareNext() {
    String name = String.valueOf(++limitersCreated);
    socket.setSocketOpt(
        ZMQ.ZMQ_MSG_ALLOCATOR,
        new ReceiveLimiter(limiter -> announce(name, limiter), onLimitExceeded));
  }

  /// Performs step 2: registers the limiter under its name, and makes that name the ZAP domain.
  /// Also removes the entries of connections that have gone.
  private void announce(String name, ReceiveLimiter limiter) {
    if (limitersByDomain.put(name, new WeakReference<>(limiter)) == null) {
      limitersByDomain.values().removeIf(other -> other.refersTo(null));
    }
    socket.setSocketOpt(ZMQ.ZMQ_ZAP_DOMAIN, name);
  }

  /// Returns the limiter of a ZAP domain, or null when its connection has gone.
  @Nullable ReceiveLimiter named(String domain) {
    WeakReference<ReceiveLimiter> limiter = limitersByDomain.get(domain);
    return limiter == null ? null : limiter.get();
  }
}
