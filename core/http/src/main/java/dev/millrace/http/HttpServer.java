package dev.millrace.http;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.eclipse.jetty.util.thread.VirtualThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running HTTP/1.1 server, built on Jetty. It listens on one TCP port, which may accept TLS as
/// well as plain HTTP, and optionally on a Unix-domain socket for local processes. Requests are
/// handled by a [RequestRunner] on virtual threads.
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /// The largest read from a socket. It is large, so that bulk bodies need few system calls. An
  /// idle connection holds no buffer.
  private static final int INPUT_BUFFER_BYTES = (int) (256 * ByteUnits.KIB);

  // Jetty's buffer pool has one bucket per buffer size, in steps of `POOL_STEP_BYTES` up to
  // `POOLED_BUFFER_BYTES`. A bucket holds up to `BUCKET_ENTRIES` buffers.
  private static final int POOLED_BUFFER_BYTES = (int) (256 * ByteUnits.KIB);
  private static final int POOL_STEP_BYTES = (int) (4 * ByteUnits.KIB);
  private static final long POOL_MEMORY_BYTES = 16 * ByteUnits.MIB;
  private static final int BUCKET_ENTRIES = 64;

  /// The maximum number of connections that may be waiting to be accepted.
  private static final int BACKLOG = 4096;

  /// How long remote connections stay open after [#listenOnNetwork] has closed the port to them.
  /// The request that closed it may be one of them, and still needs its response.
  private static final Duration REMOTE_GRACE = Duration.ofSeconds(1);

  private final Server server;
  private final Listener connector;
  private final RequestRunner runner;

  /// The configured address. [#listenOnNetwork] may make the server listen on a different one.
  private final String bind;

  private volatile int port;

  private HttpServer(Server server, Listener connector, RequestRunner runner, String bind) {
    this.server = server;
    this.connector = connector;
    this.runner = runner;
    this.bind = bind;
  }

  /// Binds the address and starts serving requests.
  ///
  /// @throws MillraceException UNAVAILABLE if the address can't be bound
  public static HttpServer start(
      HttpConfig config, HttpHandler handler, ErrorBody errors, RequestObserver observer) {
    HttpLimits limits = config.limits();
    // 0 sets no limit on the number of threads.
    VirtualThreadPool threads = new VirtualThreadPool(0);
    threads.setName("http");
    // The 0 is the smallest buffer size. The last two arguments limit heap and direct memory.
    ByteBufferPool buffers =
        new ArrayByteBufferPool(
            0,
            POOL_STEP_BYTES,
            POOLED_BUFFER_BYTES,
            BUCKET_ENTRIES,
            POOL_MEMORY_BYTES,
            POOL_MEMORY_BYTES);
    Server server =
        new Server(threads, new ScheduledExecutorScheduler("http-timer", true), buffers);
    server.setStopTimeout(0);
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(limits.headerBytes());
    http.setInputBufferSize(INPUT_BUFFER_BYTES);
    // `rawPaths` is set for S3, whose paths are object keys and may contain `//` or `..`.
    http.setUriCompliance(config.rawPaths() ? UriCompliance.UNSAFE : UriCompliance.DEFAULT);
    // S3 requests are also signed. A case-insensitive header cache could replace a header value
    // with a cached one that differs in case, which breaks the signature.
    http.setHeaderCacheCaseSensitive(config.rawPaths());
    if (config.rawPaths()) {
      // Disable the cache: every signed request has a different Authorization header, which would
      // only fill it up.
      http.setHeaderCacheSize(0);
    }
    HttpConnectionFactory factory = new HttpConnectionFactory(http);
    factory.setInputBufferSize(INPUT_BUFFER_BYTES);
    Optional<ConnectionFactory> tls = tlsDetector(config, factory);
    var connections = new ConnectionLimits(limits, config.proxies(), server.getScheduler());
    http.addCustomizer(connections);
    Listener connector =
        tls.map(detector -> new Listener(server, connections, detector, factory))
            .orElseGet(() -> new Listener(server, connections, factory));
    connector.setHost(config.bind());
    connector.setPort(config.port());
    connector.setAcceptQueueSize(BACKLOG);
    connector.setIdleTimeout(limits.idle().toMillis());
    connector.setShutdownIdleTimeout(0);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(limits.connections(), connector));
    config
        .localSocket()
        .flatMap(path -> localListener(server, path, factory))
        .ifPresent(local -> {
          local.setIdleTimeout(limits.idle().toMillis());
          local.setShutdownIdleTimeout(0);
          server.addConnector(local);
          server.addBean(new NetworkConnectionLimit(limits.connections(), local));
        });
    RequestRunner runner = new RequestRunner(handler, errors, config, observer, connections);
    server.setHandler(runner);
    server.setErrorHandler((request, response, callback) -> {
      Object message = request.getAttribute(ErrorHandler.ERROR_MESSAGE);
      return runner.refuse(
          response,
          callback,
          response.getStatus(),
          message == null ? "refused" : message.toString());
    });
    HttpServer running = new HttpServer(server, connector, runner, config.bind());
    running.start(config);
    return running;
  }

  /// Returns the factory that recognises TLS from a connection's first bytes, so that one port can
  /// serve both TLS and plain HTTP. `config.https()` enables ordinary HTTPS, and `config.tls()`
  /// enables mutual TLS, with client certificates. The result is empty if neither is set.
  private static Optional<ConnectionFactory> tlsDetector(
      HttpConfig config, HttpConnectionFactory inner) {
    return config
        .https()
        .<ConnectionFactory>map(
            contexts -> new DetectorConnectionFactory(new LazyTls(contexts, inner.getProtocol())))
        .or(() -> config.tls().map(context -> Tls.detector(context, inner)));
  }

  private static Optional<LocalListener> localListener(
      Server server, Path path, HttpConnectionFactory factory) {
    if (!LocalListener.fits(path)) {
      LOG.warn(
          "event=http-local-socket-left-out path={} reason=\"too long for the address of a socket: commands on this machine use TCP\"",
          path);
      return Optional.empty();
    }
    return Optional.of(new LocalListener(server, path, factory));
  }

  private void start(HttpConfig config) {
    try {
      server.start();
      port = connector.getLocalPort();
    } catch (Exception e) {
      stop();
      throw cannotListen(config.bind(), config.port(), e);
    }
    LOG.info("event=http-started bind={} port={}", bind, port());
  }

  private static MillraceException cannotListen(String host, int port, Exception failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && !(cause instanceof BindException)) {
      cause = cause.getCause();
    }
    return new MillraceException(
        ErrorCode.UNAVAILABLE,
        "address %s:%s: can't listen on it: %s: choose another port, or stop the program that uses it"
            .formatted(host, port, cause.getMessage()),
        failure);
  }

  /// If `enabled`, makes a server that was started on loopback listen on all interfaces. Otherwise,
  /// returns it to loopback only. Local connections and their requests are not affected.
  ///
  /// @throws MillraceException UNAVAILABLE when the address cannot be bound. The server then keeps
  ///   its previous address
  public synchronized void listenOnNetwork(boolean enabled) {
    String previous = connector.getHost();
    String host = enabled ? Hosts.ALL_INTERFACES : bind;
    if (host.equals(previous) || !server.isRunning()) {
      return;
    }
    try {
      connector.rebind(host, port);
    } catch (IOException e) {
      try {
        connector.rebind(previous, port);
      } catch (IOException again) {
        e.addSuppressed(again);
      }
      throw cannotListen(host, port, e);
    }
    if (!enabled) {
      var _ = server.getScheduler().schedule(this::dropRemoteClients, REMOTE_GRACE);
    }
    LOG.info("event=http-rebound bind={} port={}", host, port);
  }

  private synchronized void dropRemoteClients() {
    // Network access may have been enabled again during the grace period.
    if (bind.equals(connector.getHost())) {
      connector.closeRemoteConnections();
    }
  }

  /// The port on which the server listens.
  public int port() {
    return port;
  }

  /// The number of open connections, on the port and on the local socket.
  public int connections() {
    return Arrays.stream(server.getConnectors())
        .mapToInt(listening -> listening.getConnectedEndPoints().size())
        .sum();
  }

  /// Stops accepting connections, gives running requests a moment to finish, and then aborts them.
  /// Returns within two seconds.
  @Override
  public synchronized void close() {
    for (Connector listening : server.getConnectors()) {
      // Stop accepting connections, without waiting for the open ones to close.
      listening.shutdown().cancel(false);
    }
    runner.drain();
    stop();
    LOG.info("event=http-stopped bind={} port={}", bind, port);
  }

  private void stop() {
    try {
      server.stop();
    } catch (Exception e) {
      LOG.warn("event=http-stop-failed bind={}", bind, e);
    }
  }
}
