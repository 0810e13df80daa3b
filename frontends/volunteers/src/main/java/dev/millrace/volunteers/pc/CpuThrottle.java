package dev.millrace.volunteers.pc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Limits the whole process's CPU time to a number of cores when no cgroup does. It is a token
/// bucket: with a limit of 1.5 cores, the process earns 1.5 seconds of CPU time per second, and
/// tasks wait while it has used more than it has earned. Thread-safe.
final class CpuThrottle {
  /// The minimum time between two measurements.
  private static final long MEASURE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The longest idle time for which the process accumulates credit.
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final double cores;
  private final LongSupplier cpuNanos;
  private final Clock clock;

  @GuardedBy("this")
  private long lastMeasuredNanos;

  @GuardedBy("this")
  private long usedNanos;

  @GuardedBy("this")
  private double balanceNanos;

  CpuThrottle(double cores, LongSupplier cpuNanos, Clock clock) {
    this.cores = cores;
    this.cpuNanos = cpuNanos;
    this.clock = clock;
    this.lastMeasuredNanos = clock.nanoTime();
    this.usedNanos = cpuNanos.getAsLong();
  }

  /// Whether tasks must wait now.
  synchronized boolean isExhausted() {
    long now = clock.nanoTime();
    if (now - lastMeasuredNanos >= MEASURE_INTERVAL_NANOS) {
      long used = cpuNanos.getAsLong();
      balanceNanos =
          Math.min(
              cores * BURST_NANOS,
              balanceNanos + cores * (now - lastMeasuredNanos) - (used - usedNanos));
      lastMeasuredNanos = now;
      usedNanos = used;
    }
    return balanceNanos < 0;
  }
}
