package dev.millrace.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.client.Admin;
import dev.millrace.client.Millrace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Determines the [Availability] for health probes. Probes are unauthenticated, so they share at
/// most one check of the store per second. Thread-safe.
public final class AvailabilityCheck {
  private static final Duration CACHE_LIFETIME = Duration.ofSeconds(1);

  /// Limits the wait for a check. While the cluster has no leader, a call to the store takes much
  /// longer to fail than a probe's client will wait.
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);

  private final Millrace millrace;
  private final Clock clock;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Availability> latest;

  @GuardedBy("this")
  private long startNanos;

  /// @param millrace the store, with administrator permissions
  public AvailabilityCheck(Millrace millrace, Clock clock) {
    this.millrace = millrace;
    this.clock = clock;
  }

  /// Returns the current level, or `NONE` if the store doesn't respond in time.
  public Availability current() {
    return currentOrNewCheck()
        .exceptionally(_ -> Availability.NONE)
        .completeOnTimeout(Availability.NONE, LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private synchronized CompletableFuture<Availability> currentOrNewCheck() {
    if (latest == null
        || (latest.isDone() && clock.nanoTime() - startNanos >= CACHE_LIFETIME.toNanos())) {
      startNanos = clock.nanoTime();
      latest =
          CompletableFuture.supplyAsync(
              this::queryAvailability, Thread.ofVirtual().name("availability")::start);
    }
    return latest;
  }

  /// Asks the store for its state. The buckets are listed only to test that the catalog responds.
  private Availability queryAvailability() {
    Admin admin = millrace.admin();
    var _ = millrace.files().buckets();
    return admin
        .cluster()
        .status()
        .map(Availability::ofCluster)
        .orElseGet(() ->
            Availability.ofStandaloneNode(
                admin.nodes().getFirst().disks(), admin.ledger(false).redundancy()));
  }
}
