package dev.millrace.base;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;

/// Tracks the maximum of recently observed durations. Each observation counts for between one and
/// two periods. Thread-safe.
public final class RecentMaximum {
  private final long periodNanos;

  @GuardedBy("this")
  private long periodStartNanos;

  @GuardedBy("this")
  private long current;

  @GuardedBy("this")
  private long previous;

  public RecentMaximum(Duration period, long nowNanos) {
    this.periodNanos = period.toNanos();
    this.periodStartNanos = nowNanos;
  }

  public synchronized void add(long nowNanos, long durationNanos) {
    advance(nowNanos);
    current = Math.max(current, durationNanos);
  }

  /// Returns the largest recent duration, or 0 when there is none.
  public synchronized long nanos(long nowNanos) {
    advance(nowNanos);
    return Math.max(current, previous);
  }

  @GuardedBy("this")
  private void advance(long nowNanos) {
    long periods = (nowNanos - periodStartNanos) / periodNanos;
    if (periods > 0) {
      previous = periods == 1 ? current : 0;
      current = 0;
      periodStartNanos += periods * periodNanos;
    }
  }
}
