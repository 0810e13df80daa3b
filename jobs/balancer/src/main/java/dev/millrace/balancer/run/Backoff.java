package dev.millrace.balancer.run;

/// The pause after something that failed and may pass: twice as long each time. Not thread-safe.
final class Backoff {
  private static final long FIRST_NANOS = 200_000_000L;
  private static final long LONGEST_NANOS = 2_000_000_000L;

  private long pauseNanos;
  private long fromNanos;

  /// It has failed again.
  void begin(long now) {
    pauseNanos = Math.clamp(pauseNanos * 2, FIRST_NANOS, LONGEST_NANOS);
    fromNanos = now;
  }

  boolean over(long now) {
    return pauseNanos == 0 || now - fromNanos >= pauseNanos;
  }

  /// It has not failed.
  void reset() {
    pauseNanos = 0;
  }
}
