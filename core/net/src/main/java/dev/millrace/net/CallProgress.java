package dev.millrace.net;

import dev.millrace.base.Clock;

/// Records when a call to another node last made progress: it transferred bytes, or learned that
/// the other end did. Thread-safe.
public final class CallProgress {
  private final long startNanos = Clock.system().nanoTime();
  private volatile long lastNanos = startNanos;
  private volatile long longestNanos;

  /// Records that the call has made progress.
  public void recordProgress() {
    longestNanos = longestSilenceNanos();
    restart();
  }

  /// Restarts the timer after a wait that the peer didn't cause, without counting that wait as
  /// silence.
  public void restart() {
    lastNanos = Clock.system().nanoTime();
  }

  /// The time since the last progress, or since the start.
  public long silentNanos() {
    return Clock.system().nanoTime() - lastNanos;
  }

  /// The longest time without progress so far.
  public long longestSilenceNanos() {
    return Math.max(longestNanos, silentNanos());
  }

  /// The time from the start to the last progress.
  long nanosUntilLastProgress() {
    return lastNanos - startNanos;
  }
}
