package dev.millrace.monitor;

import dev.millrace.base.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Decides when to restart a process that has exited, backing off by 1, 2, 4 … 60 seconds. The
/// delay resets to one second once the process has run for a minute. Times are monotonic
/// nanoseconds. Not thread-safe.
final class RestartPolicy {
  static final Duration STABLE_AFTER = Duration.ofSeconds(60);

  /// The number of consecutive exits that counts as a crash loop.
  private static final int LOOP_ENDS = 6;

  /// The shortest period that a crash loop message shows.
  private static final long LOOP_MINUTES = 2;

  private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60));
  private int ends;
  private long firstEndNanos;
  private long lastEndNanos;
  private long startNanos;

  void started(long now) {
    startNanos = now;
  }

  void running(long now) {
    if (now - startNanos >= STABLE_AFTER.toNanos()) {
      ends = 0;
      backoff.reset();
    }
  }

  /// Records that the process has exited, and returns the pause before the next start.
  Duration ended(long now) {
    if (ends++ == 0) {
      firstEndNanos = now;
    }
    lastEndNanos = now;
    backoff.begin(now);
    return backoff.pause();
  }

  boolean due(long now) {
    return backoff.over(now);
  }

  /// Returns a text such as `crash loop: 6 in 2 min`, or empty when the process is not in such a
  /// loop.
  Optional<String> loop() {
    long minutes = Math.ceilDiv(lastEndNanos - firstEndNanos, TimeUnit.MINUTES.toNanos(1));
    return ends < LOOP_ENDS
        ? Optional.empty()
        : Optional.of("crash loop: " + ends + " in " + Math.max(LOOP_MINUTES, minutes) + " min");
  }
}
