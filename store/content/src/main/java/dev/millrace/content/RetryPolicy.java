package dev.millrace.content;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The timeouts and retries for reading or writing one chunk on other nodes. Does no I/O. Not
/// thread-safe.
///
/// A storage node may go without progress for 2 seconds, plus 1 second per 2 MB to allow for its
/// disk. This doubles after a timeout, because if all nodes are slow, giving up early would only
/// add to their load. Retries continue for 15 seconds after the first failure, which is longer than
/// the leader needs to detect a lost node. On a saturated link a single attempt can take longer
/// than that, so at least three attempts are always allowed. A caller may give up earlier.
final class RetryPolicy {
  private static final long BASE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long NANOS_PER_BYTE = 500;
  private static final long BUDGET_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long SHORTEST_PAUSE_MILLIS = 25;
  private static final long LONGEST_PAUSE_MILLIS = 500;
  private static final int MIN_TRIES = 3;
  private static final int MAX_DOUBLINGS = 2;

  private final int bytes;
  private int failures;
  private int timeouts;
  private long pauseMillis;
  private OptionalLong firstFailureNanos = OptionalLong.empty();

  /// @param bytes the number of bytes that each attempt transfers
  RetryPolicy(int bytes) {
    this.bytes = bytes;
  }

  /// How long a member may go without progress in the next attempt.
  long timeoutNanos() {
    return (BASE_NANOS + bytes * NANOS_PER_BYTE) << Math.min(timeouts, MAX_DOUBLINGS);
  }

  /// Records a failed attempt.
  ///
  /// @return the pause before the next attempt, or empty if it is time to give up
  Optional<Duration> recordFailure(long nowNanos, boolean timedOut) {
    firstFailureNanos = OptionalLong.of(firstFailureNanos.orElse(nowNanos));
    if (++failures >= MIN_TRIES && nowNanos - firstFailureNanos.getAsLong() >= BUDGET_NANOS) {
      return Optional.empty();
    }
    timeouts += timedOut ? 1 : 0;
    return Optional.of(nextPause());
  }

  /// Returns the next backoff pause, without counting a failure toward the time limit.
  Duration nextPause() {
    Duration pause = Duration.ofMillis(pauseMillis);
    pauseMillis = Math.clamp(2 * pauseMillis, SHORTEST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
    return pause;
  }
}
