package dev.millrace.base;

import java.time.Duration;

/// The source of time. Code that makes decisions takes a clock, so that tests and simulations can
/// use their own.
public interface Clock {
  /// Wall-clock milliseconds since 1970-01-01T00:00:00Z. They may jump.
  long currentMillis();

  /// Monotonic nanoseconds since an arbitrary origin.
  long nanoTime();

  /// A time-out, made longer as far as this machine is overloaded now ([MachineLoad]).
  default Duration stretch(Duration time) {
    return time;
  }

  /// This clock with a monotonic time that runs slower by the factor of [#stretch]. It is for
  /// deciding that another node is too late, never for a guarantee. Its [#nanoTime] can't be
  /// compared with that of this clock, and may step back by a moment when the factor rises.
  default Clock paced() {
    return this;
  }

  /// The machine's own clock.
  static Clock system() {
    return SystemClock.INSTANCE;
  }
}
