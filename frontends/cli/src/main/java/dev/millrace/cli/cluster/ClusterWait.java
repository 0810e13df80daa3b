package dev.millrace.cli.cluster;

import dev.millrace.base.Clock;
import dev.millrace.cli.command.Session;
import dev.millrace.model.cluster.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// Waits for a change in a cluster, and tells the user what it is waiting for.
final class ClusterWait {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration TOLD_EVERY = Duration.ofSeconds(5);

  private ClusterWait() {}

  /// Polls the cluster's status until a condition holds.
  ///
  /// @param missing describes what is still awaited, or returns empty when the wait is over
  /// @return the status that ended the wait
  /// @throws MillraceException CANCELLED if the command is interrupted
  static ClusterStatus until(Session session, Function<ClusterStatus, Optional<String>> missing) {
    Clock clock = Clock.system();
    String told = "";
    long nextNanos = clock.nanoTime();
    while (true) {
      ClusterStatus status = session.clusterStatus();
      Optional<String> what = missing.apply(status);
      if (what.isEmpty()) {
        return status;
      }
      if (!what.get().equals(told) && clock.nanoTime() - nextNanos >= 0) {
        session.printNotice(
            "waiting for " + what.get() + (told.isEmpty() ? " (Ctrl-C only stops waiting)" : ""));
        told = what.get();
        nextNanos = clock.nanoTime() + TOLD_EVERY.toNanos();
      }
      session.stop().pause(PAUSE);
    }
  }
}
