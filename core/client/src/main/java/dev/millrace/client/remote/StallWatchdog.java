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

/// Breaks off the calls to a node that is stopped or cut off. Calls have no time limit, because an
/// upload or a scrub can take hours. So while calls are under way, the node is asked a question
/// that it answers at once. The wait for the answer follows the load of this machine.
final class StallWatchdog {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  /// A transfer may fill the line, which then loses probes. It is never broken off while it moves,
  /// and otherwise only after this many probes, because the buffers of a socket hide its movement.
  private static final int PROBES_IN_A_TRANSFER = 3;

  /// With no other node to try, breaking off only makes a call fail, so it waits for minutes.
  private static final int PROBES_WITHOUT_FAILOVER = 120;

  /// Any answer will do, also a refusal.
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
    this.clock = clock.paced();
    this.probe = PROBE.under(basePath);
    this.connections = connections;
    this.headers = headers;
  }

  /// Watches until the links are closed.
  void run() {
    try {
      int unanswered = 0;
      while (!connections.closed()) {
        Waits.pause("client", PAUSE);
        unanswered = connections.inUse() && silent() ? unanswered + 1 : 0;
        if (unanswered >= probesBeforeBreakingOff() && !connections.movedWithin(IDLE_TIMEOUT)) {
          connections.breakAll();
          unanswered = 0;
        }
      }
    } catch (MillraceException _) {
      // The links were closed during a probe.
    }
  }

  private int probesBeforeBreakingOff() {
    if (!canFailOver.getAsBoolean()) {
      return PROBES_WITHOUT_FAILOVER;
    }
    return connections.transfers() ? PROBES_IN_A_TRANSFER : 1;
  }

  private boolean silent() {
    try {
      HttpConnection idle = connections.takeIdle(true);
      return silent(idle == null ? connections.connect() : idle);
    } catch (ConnectException _) {
      return false; // Its machine answers, and ends the connections of a process that is gone.
    } catch (IOException _) {
      return true;
    }
  }

  private boolean silent(HttpConnection connection) {
    long sentNanos = clock.nanoTime();
    ConnectionTimeout limit = connection.limit(() -> untilNextCheck(sentNanos));
    boolean reusable;
    try (limit) {
      connection.send(probe, headers, new byte[0], 0);
      reusable = connection.receive(PROBE.method()).keepsConnection();
    } catch (IOException _) {
      reusable = false;
    }
    if (reusable && !limit.passed()) {
      connections.giveBack(connection);
    } else {
      connections.discard(connection);
    }
    return limit.passed();
  }

  /// Sampling the load takes a thread, so a client begins it only when an answer is late.
  private Duration untilNextCheck(long sentNanos) {
    Duration waited = Duration.ofNanos(clock.nanoTime() - sentNanos);
    if (waited.compareTo(PAUSE) < 0) {
      return PAUSE;
    }
    MachineLoad.watch();
    return IDLE_TIMEOUT.minus(waited);
  }
}
