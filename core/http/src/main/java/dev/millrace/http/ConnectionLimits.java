package dev.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;

/// Prevents one client from exhausting a port's connections. Thread-safe.
///
/// - A connection is closed if it doesn't send a complete request head (the request line and
///   headers) in time.
/// - When the port is nearly full, each new connection evicts one that has no request in progress.
///   The victim is the oldest such connection from the address with the most connections, and may
///   be the new connection itself.
/// - A configured proxy serves many clients, so its connections aren't counted as one client's.
///
/// A small fixed limit for each address would turn away a Spark worker, or an office behind one
/// address, even on an idle server.
final class ConnectionLimits implements HttpConfiguration.Customizer {
  /// An address's fair share of connections is the connection limit divided by this number.
  /// Addresses within their share are treated equally when a connection is evicted.
  private static final int FAIR_SHARE_DIVISOR = 16;

  private static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofSeconds(30);

  private final HttpLimits limits;
  private final TrustedProxies proxies;
  private final Scheduler scheduler;

  /// The client address of every open connection.
  @GuardedBy("this")
  private final Map<EndPoint, InetAddress> addresses = new HashMap<>();

  /// The sockets with no request in progress, oldest first, each with the time at which it will be
  /// closed.
  @GuardedBy("this")
  private final Map<EndPoint, Long> deadlineNanos = new LinkedHashMap<>();

  @GuardedBy("this")
  private boolean sweepScheduled;

  ConnectionLimits(HttpLimits limits, TrustedProxies proxies, Scheduler scheduler) {
    this.limits = limits;
    this.proxies = proxies;
    this.scheduler = scheduler;
  }

  void opened(EndPoint socket) {
    if (socket.getRemoteSocketAddress() instanceof InetSocketAddress remote) {
      add(socket, remote.getAddress()).ifPresent(EndPoint::close);
    }
  }

  /// Registers a new socket, and returns the socket to evict, if any. Eviction starts when seven
  /// eighths of the allowed connections are in use, because at the limit itself the server stops
  /// accepting new ones.
  private synchronized Optional<EndPoint> add(EndPoint socket, InetAddress address) {
    addresses.put(socket, address);
    awaitRequest(
        socket,
        FIRST_REQUEST_TIMEOUT.compareTo(limits.idle()) < 0 ? FIRST_REQUEST_TIMEOUT : limits.idle());
    if (addresses.size() <= limits.connections() - limits.connections() / 8) {
      return Optional.empty();
    }
    // Count each address's connections, and keep only the addresses that exceed their fair share.
    // A trusted proxy never counts as exceeding it.
    Map<InetAddress, Integer> counts = new HashMap<>();
    addresses.values().forEach(one -> counts.merge(one, 1, Integer::sum));
    counts
        .entrySet()
        .removeIf(it ->
            it.getValue() <= Math.max(1, limits.connections() / FAIR_SHARE_DIVISOR)
                || proxies.contains(it.getKey()));
    EndPoint victim = null;
    // Find the waiting connection whose address has the highest count. An address within its share
    // counts as 0, so starting the search at 0 protects its connections. Start at -1, which
    // protects no address, if none exceeds its share or if the port is completely full.
    int victimAddressCount = counts.isEmpty() || addresses.size() >= limits.connections() ? -1 : 0;
    for (EndPoint waiting : deadlineNanos.keySet()) {
      int count = counts.getOrDefault(addresses.get(waiting), 0);
      // The oldest connection wins a tie, because it comes first. The new connection itself is a
      // candidate only if its address exceeds its share.
      if (count > victimAddressCount && (count > 0 || !waiting.equals(socket))) {
        victim = waiting;
        victimAddressCount = count;
      }
    }
    Optional<EndPoint> chosen = Optional.ofNullable(victim);
    chosen.ifPresent(this::closed);
    return chosen;
  }

  synchronized void closed(EndPoint socket) {
    addresses.remove(socket);
    deadlineNanos.remove(socket);
  }

  /// Called by Jetty when a request head has arrived. The connection then has a request in
  /// progress, so it can't time out here or be evicted.
  @Override
  public synchronized Request customize(Request request, HttpFields.Mutable responseHeaders) {
    deadlineNanos.remove(socket(request));
    return request;
  }

  /// Records the end of a request that didn't upgrade its connection to another protocol, and sets
  /// the deadline for the next one. Jetty itself closes a silent connection after `limits.idle()`,
  /// so this later deadline only affects a client that sends its next request head very slowly.
  void requestFinished(Request request) {
    awaitRequest(socket(request), limits.idle().multipliedBy(2));
  }

  /// Sets the deadline for a socket's next request head. The time is stretched while this machine
  /// is overloaded.
  private synchronized void awaitRequest(EndPoint socket, Duration within) {
    if (addresses.containsKey(socket)) {
      deadlineNanos.put(
          socket, Clock.system().nanoTime() + Clock.system().stretch(within).toNanos());
      scheduleSweep();
    }
  }

  /// Schedules a *sweep*, which closes the overdue sockets, unless one is already scheduled or no
  /// socket is waiting for a request.
  private synchronized void scheduleSweep() {
    if (!sweepScheduled && !deadlineNanos.isEmpty()) {
      sweepScheduled = true;
      var _ =
          scheduler.schedule(() -> overdue().forEach(EndPoint::close), limits.idle().dividedBy(10));
    }
  }

  /// Schedules the next sweep, and returns the sockets whose deadlines have passed.
  private synchronized List<EndPoint> overdue() {
    sweepScheduled = false;
    scheduleSweep();
    long now = Clock.system().nanoTime();
    return deadlineNanos.entrySet().stream()
        .filter(it -> now - it.getValue() > 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the request's network socket, without any TLS wrapper. This is the key in both maps.
  private static EndPoint socket(Request request) {
    EndPoint end = request.getConnectionMetaData().getConnection().getEndPoint();
    return end instanceof SslConnection.SslEndPoint tls ? tls.unwrap() : end;
  }
}
