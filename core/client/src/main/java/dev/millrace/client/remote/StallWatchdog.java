package dev.millrace.client.remote;

import dev.millrace.base.Clock;
import dev.millrace.base.MachineLoad;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.http.client.Call;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.ConnectionTimeout;
import dev.millrace.http.client.HttpConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Aborts the calls to a node that is frozen or unreachable. Calls have no timeout, because an
/// upload or a scrub can take hours. Instead, while calls are in progress, this class sends the
/// node probes that it should respond to immediately. The probe timeout adapts to this machine's
/// load. Only clients from an [ApiPool] have a watchdog, so a client without failover, such as that
/// of [RemoteMillrace#of], has none.
final class StallWatchdog {
  /// The pause between probes. A probe that takes longer than this counts as late.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// How long a probe may take before it fails. A transfer that has moved no bytes for this long
  /// isn't making progress.
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  /// How many probes must fail before a large transfer is aborted. One isn't enough, because a
  /// transfer can saturate the network link and cause probes to be lost, while socket buffers hide
  /// its progress. A transfer that is visibly making progress is never aborted.
  private static final int PROBES_IN_A_TRANSFER = 3;

  /// How many probes must fail if there is no other node to try. Aborting would then only fail the
  /// call, so the watchdog waits for minutes.
  private static final int PROBES_WITHOUT_FAILOVER = 120;

  /// The probe request. Any response shows that the node is alive, even an error.
  private static final Call PROBE = new Call("HEAD", "/health/live", Map.of());

  private final ConnectionPool connections;
  private final String headers;
  private final Call probe;
  private final BooleanSupplier canFailOver;
  private final Clock clock;

  StallWatchdog(
      ConnectionPool connections,
      String basePath,
      String headers,
      BooleanSupplier canFailOver,
      Clock clock) {
    this.canFailOver = canFailOver;
    // A paced clock runs slower while this machine is overloaded, which lengthens the timeout.
    this.clock = clock.paced();
    this.probe = PROBE.withBasePath(basePath);
    this.connections = connections;
    this.headers = headers;
  }

  /// Watches the node until the connection pool is closed.
  void run() {
    try {
      int failedProbes = 0;
      while (!connections.closed()) {
        Waits.pause("client", PAUSE);
        failedProbes = connections.inUse() && probeTimesOut() ? failedProbes + 1 : 0;
        if (failedProbes >= failedProbesBeforeAbort()
            && !connections.transferredWithin(IDLE_TIMEOUT)) {
          connections.breakAll();
          failedProbes = 0;
        }
      }
    } catch (MillraceException _) {
      // The connection pool was closed during a probe.
    }
  }

  private int failedProbesBeforeAbort() {
    if (!canFailOver.getAsBoolean()) {
      return PROBES_WITHOUT_FAILOVER;
    }
    return connections.hasLargeTransfer() ? PROBES_IN_A_TRANSFER : 1;
  }

  private boolean probeTimesOut() {
    try {
      HttpConnection idle = connections.takeIdle(true);
      return probeTimesOut(idle == null ? connections.connect() : idle);
    } catch (ConnectException _) {
      // A refused connection shows that the node's machine is up. If the node's process has died,
      // that machine closes its connections, so the calls fail without being aborted.
      return false;
    } catch (IOException _) {
      return true;
    }
  }

  private boolean probeTimesOut(HttpConnection connection) {
    long sentNanos = clock.nanoTime();
    ConnectionTimeout limit = connection.startTimeout(() -> untilNextCheck(sentNanos));
    boolean reusable;
    try (limit) {
      connection.send(probe, headers, new byte[0], 0);
      reusable = connection.receive(PROBE.method()).keepsConnection();
    } catch (IOException _) {
      reusable = false;
    }
    if (reusable && !limit.expired()) {
      connections.giveBack(connection);
    } else {
      connections.discard(connection);
    }
    return limit.expired();
  }

  /// Returns how long to wait before checking a probe's timeout again. The probe has timed out if
  /// no time is left. The paced clock relies on `MachineLoad` to sample this machine's load. That
  /// needs a thread, so sampling starts only once a response is late.
  private Duration untilNextCheck(long sentNanos) {
    Duration waited = Duration.ofNanos(clock.nanoTime() - sentNanos);
    if (waited.compareTo(PAUSE) < 0) {
      return PAUSE;
    }
    MachineLoad.watch();
    return IDLE_TIMEOUT.minus(waited);
  }
}
