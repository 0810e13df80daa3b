package dev.millrace.http.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP connections to one node. A caller borrows a connection with [#takeIdle] or `connect`,
/// and returns it with [#giveBack] or [#discard]. Idle connections are kept for a while and reused.
/// Thread-safe.
public final class ConnectionPool implements AutoCloseable {
  /// The maximum number of idle connections. Many concurrent calls can be waiting for the same Raft
  /// log entry, and they all finish at once when it commits. If the pool couldn't keep all their
  /// connections, the next calls would need new TLS handshakes after every entry.
  private static final int MAX_IDLE = 64;

  /// A running, reachable node accepts a connection and completes TLS within this time, even under
  /// load.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// How long an idle connection is kept. This is much less than the node's idle timeout, so that
  /// the node rarely closes a connection just before it is reused.
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(15);

  /// A request that must not be sent twice gets a connection that was used within this time, or a
  /// new one. The node may have closed an older connection, and the request would then fail without
  /// the option of a retry.
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// No new connection is opened for this long after [#breakAll]. If a node's process is suspended,
  /// its kernel still accepts connections, so each retried call would hang again.
  private static final long RECONNECT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Idle(HttpConnection connection, long sinceNanos) {}

  private final String host;
  private final int port;
  private final Optional<Path> socket;
  private final TlsChoice tls;

  /// Whether the next TLS handshake gets extra time for loading the TLS classes.
  private volatile boolean firstHandshake = true;

  /// The idle connections, most recently used first.
  @GuardedBy("this")
  private final ArrayDeque<Idle> idle = new ArrayDeque<>();

  @GuardedBy("this")
  private final Set<HttpConnection> borrowed = new HashSet<>();

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private long noConnectUntilNanos = Clock.system().nanoTime();

  /// @param socket a Unix-domain socket to try before TCP
  public ConnectionPool(String host, int port, Optional<Path> socket) {
    this(host, port, socket, TlsChoice.PLAIN);
  }

  /// Creates a pool of TLS connections. Its first handshake gets no extra time.
  ///
  /// @param tls verifies the node by its certificate rather than its host name. Sessions are
  ///   resumed as long as the same context is used
  public ConnectionPool(String host, int port, SSLContext tls) {
    this(host, port, Optional.empty(), TlsChoice.of(tls, Optional.empty()));
    this.firstHandshake = false;
  }

  /// Creates a pool that uses the Unix-domain socket if possible, and otherwise TCP, with or
  /// without TLS as `tls` decides. The first handshake gets more time, because both ends may have
  /// to load the TLS classes.
  public ConnectionPool(String host, int port, Optional<Path> socket, TlsChoice tls) {
    this.host = host;
    this.port = port;
    this.socket = socket;
    this.tls = tls;
  }

  /// Takes an idle connection from the pool, or returns null if there is no suitable one.
  ///
  /// @param repeatable whether the request can safely be sent again, in which case an older
  ///   connection is acceptable
  public synchronized @Nullable HttpConnection takeIdle(boolean repeatable) {
    checkOpen();
    Idle newest = idle.pollFirst();
    if (newest == null) {
      return null;
    }
    long age = Clock.system().nanoTime() - newest.sinceNanos;
    if (age > (repeatable ? MAX_IDLE_NANOS : FRESH_NANOS)) {
      newest.connection.close();
      return null;
    }
    borrowed.add(newest.connection);
    return newest.connection;
  }

  public HttpConnection connect() throws IOException {
    return connect(Clock.system().stretch(CONNECT_TIMEOUT));
  }

  /// Opens a new connection.
  ///
  /// @param timeout the timeout. It is capped at `CONNECT_TIMEOUT`, which `Clock.stretch` lengthens
  ///   while this machine is overloaded
  public HttpConnection connect(Duration timeout) throws IOException {
    synchronized (this) {
      checkOpen();
      if (Clock.system().nanoTime() - noConnectUntilNanos < 0) {
        throw new ConnectException("it recently timed out");
      }
    }
    Duration longest = Clock.system().stretch(CONNECT_TIMEOUT);
    HttpConnection connection = openConnection(timeout.compareTo(longest) < 0 ? timeout : longest);
    synchronized (this) {
      if (!closed) {
        borrowed.add(connection);
        return connection;
      }
    }
    connection.close();
    throw closedFailure();
  }

  /// Whether the node's Unix-domain socket exists, so that the node may be on this machine.
  public boolean maybeLocal() {
    return socket.isPresent() && Files.exists(socket.get());
  }

  private HttpConnection openConnection(Duration timeout) throws IOException {
    if (socket.isPresent() && maybeLocal()) {
      try {
        return new HttpConnection(PlainTransport.connect(socket.get()), /* local= */ true);
      } catch (IOException e) {
        // The socket belongs to a killed node or to another user. Fall back to TCP, and report its
        // failure if that fails too.
      }
    }
    Optional<TlsChoice.Settings> settings = tls.choose(host, port);
    if (settings.isEmpty()) {
      return new HttpConnection(PlainTransport.connect(host, port, timeout), /* local= */ false);
    }
    TlsTransport transport =
        TlsTransport.connect(settings.get(), host, port, timeout, firstHandshake);
    firstHandshake = false;
    return new HttpConnection(transport, /* local= */ false);
  }

  /// Returns a connection for reuse, and closes the idle connections that are surplus or too old.
  public synchronized void giveBack(HttpConnection connection) {
    borrowed.remove(connection);
    if (closed) {
      connection.close();
      return;
    }
    long nowNanos = Clock.system().nanoTime();
    idle.addFirst(new Idle(connection, nowNanos));
    while (idle.size() > MAX_IDLE || nowNanos - idle.getLast().sinceNanos > MAX_IDLE_NANOS) {
      idle.removeLast().connection.close();
    }
  }

  public synchronized void discard(HttpConnection connection) {
    borrowed.remove(connection);
    connection.close();
  }

  /// Whether a call is under way.
  public synchronized boolean inUse() {
    return !borrowed.isEmpty();
  }

  /// Whether a call with a large body is under way.
  public synchronized boolean hasLargeTransfer() {
    return borrowed.stream().anyMatch(HttpConnection::hasLargeTransfer);
  }

  /// Whether a call has sent or received bytes of a large body within this time.
  public synchronized boolean transferredWithin(Duration time) {
    return borrowed.stream().anyMatch(connection -> connection.transferredWithin(time));
  }

  /// Closes all connections, but leaves the pool open. Running calls fail. Later calls connect
  /// again, once [#RECONNECT_PAUSE_NANOS] has passed.
  public synchronized void breakAll() {
    noConnectUntilNanos = Clock.system().nanoTime() + RECONNECT_PAUSE_NANOS;
    idle.forEach(entry -> entry.connection.close());
    idle.clear();
    borrowed.forEach(HttpConnection::close);
  }

  public synchronized boolean closed() {
    return closed;
  }

  @GuardedBy("this")
  private void checkOpen() {
    if (closed) {
      throw closedFailure();
    }
  }

  private static MillraceException closedFailure() {
    return new MillraceException(ErrorCode.INTERRUPTED, "client: it was closed: open another one");
  }

  /// Closes all connections. Running calls fail.
  @Override
  public synchronized void close() {
    closed = true;
    breakAll();
  }
}
