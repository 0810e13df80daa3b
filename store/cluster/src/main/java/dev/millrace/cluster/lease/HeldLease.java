package dev.millrace.cluster.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// The lease that makes this node the primary balancer (job scheduler), as its holder sees it. An
/// instance covers one grant, which is identified by its *epoch*. The catalog rejects commands that
/// carry an old epoch. Thread-safe.
///
/// ```
/// valid ⇄ paused     paused unless a renewal sent within the last second has succeeded
///    ↘   ↙
///    ended           the lease has passed to another node, or this node is stopping
/// ```
public final class HeldLease {
  /// Two thirds of the lease's length, so that the holder pauses before the leader may replace it.
  /// An overloaded holder may pause too late, in which case its commands are rejected because of
  /// their epoch.
  static final Duration VALID_FOR = BalancerController.LEASE_LENGTH.multipliedBy(2).dividedBy(3);

  /// How long a command waits for a paused lease to be renewed. It is long enough for the masters
  /// to hold an election.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final long epoch;
  private final Clock clock;

  @GuardedBy("this")
  private long renewedNanos;

  @GuardedBy("this")
  private boolean ended;

  /// @param sentNanos the time at which the request that obtained the lease was sent
  HeldLease(long epoch, long sentNanos, Clock clock) {
    this.epoch = epoch;
    this.renewedNanos = sentNanos;
    this.clock = clock;
  }

  public long epoch() {
    return epoch;
  }

  synchronized void recordRenewal(long sentNanos) {
    renewedNanos = sentNanos;
    notifyAll();
  }

  /// Gives the lease up.
  public synchronized void end() {
    ended = true;
    notifyAll();
  }

  /// Whether the lease is neither paused nor ended. On an overloaded machine, `clock.stretch`
  /// lengthens the time for which a renewal counts.
  public synchronized boolean valid() {
    return !ended && clock.nanoTime() - renewedNanos < clock.stretch(VALID_FOR).toNanos();
  }

  public synchronized boolean ended() {
    return ended;
  }

  /// Waits up to `timeout` for the lease to end, and returns whether it has.
  public boolean awaitEnd(Duration timeout) {
    return await(this::ended, timeout);
  }

  private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
    try {
      return Waits.until(this, condition, timeout, clock);
    } catch (InterruptedException e) {
      throw Waits.interrupted("balancer: interrupted while waiting for its lease: try again", e);
    }
  }

  /// Wraps a catalog so that its commands carry this epoch, and wait while the lease is paused.
  /// Once the lease has ended, commands are sent without waiting: a node that is stopping can still
  /// record its last tasks, while a node that was replaced is rejected. Closing the wrapper has no
  /// effect.
  public Catalog fence(Catalog catalog) {
    return new Catalog() {
      @Override
      public <R> R execute(CatalogCommand<R> command) {
        if (!await(() -> valid() || ended(), clock.stretch(TIMEOUT))) {
          throw new MillraceException(
              ErrorCode.UNAVAILABLE,
              "balancer: the leading master has not renewed its lease: see 'millrace masters'");
        }
        return catalog.execute(new CatalogCommand.Fenced<>(epoch, command));
      }

      @Override
      public <R> R query(CatalogQuery<R> query) {
        return catalog.query(query);
      }

      @Override
      public void close() {}
    };
  }
}
