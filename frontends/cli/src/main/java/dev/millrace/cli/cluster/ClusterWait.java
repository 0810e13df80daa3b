package dev.millrace.cli.cluster;

import dev.millrace.base.Clock;
import dev.millrace.cli.command.Session;
import dev.millrace.model.cluster.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// Waits for a change in a cluster, and tells the user what it is waiting for.
final class ClusterWait {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration MESSAGE_INTERVAL = Duration.ofSeconds(5);

  private ClusterWait() {}

  /// Polls the cluster's status until a condition holds.
  ///
  /// @param stillAwaited describes what is still awaited, or returns empty when the wait is over
  /// @return the status that ended the wait
  /// @throws MillraceException CANCELLED if the command is interrupted
  static ClusterStatus until(
      Session session, Function<ClusterStatus, Optional<String>> stillAwaited) {
    Clock clock = Clock.system();
    String lastMessage = "";
    long nextNanos = clock.nanoTime();
    while (true) {
      ClusterStatus status = session.clusterStatus();
      Optional<String> what = stillAwaited.apply(status);
      if (what.isEmpty()) {
        return status;
      }
      if (!what.get().equals(lastMessage) && clock.nanoTime() - nextNanos >= 0) {
        session.printNotice(
            "waiting for "
                + what.get()
                + (lastMessage.isEmpty() ? " (Ctrl-C only stops waiting)" : ""));
        lastMessage = what.get();
        nextNanos = clock.nanoTime() + MESSAGE_INTERVAL.toNanos();
      }
      session.stop().pause(POLL_INTERVAL);
    }
  }
}
