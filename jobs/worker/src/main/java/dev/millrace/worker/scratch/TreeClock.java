package dev.millrace.worker.scratch;

import dev.millrace.base.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;

/// Supplies the modification times of a [ScratchTree], in the same order as those that the kernel
/// gives to the files that it writes. Otherwise `make` could find an output older than its input.
/// Thread-safe.
final class TreeClock {
  /// The kernel's times come from a coarse clock, which lags by up to one timer tick.
  private static final long MAX_TICK_MILLIS = 10;

  private final Clock clock;
  private final AtomicReference<Instant> latest = new AtomicReference<>(Instant.EPOCH);

  TreeClock(Clock clock) {
    this.clock = clock;
  }

  /// Returns a time that is not after the kernel's, and not before any that it has reported.
  Instant now() {
    Instant lagging = Instant.ofEpochMilli(clock.currentMillis() - MAX_TICK_MILLIS);
    Instant reported = latest.get();
    return reported.isAfter(lagging) && !isFuture(reported) ? reported : lagging;
  }

  /// Notes a time that the kernel has set.
  void observe(Instant time) {
    if (!isFuture(time)) {
      latest.updateAndGet(old -> time.isAfter(old) || isFuture(old) ? time : old);
    }
  }

  private boolean isFuture(Instant time) {
    return time.toEpochMilli() > clock.currentMillis();
  }
}
