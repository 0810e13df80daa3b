package dev.millrace.base;

import java.time.Duration;

/// The source of time. Code that makes decisions takes a clock, so that tests and simulations can
/// use their own.
///
/// After the machine's clock jumps, a node can't tell whether the old or the new time is right. Its
/// clock then gives a range for the true time: after a jump from 10:00 to 12:00, [#earliestMillis]
/// returns 10:00 and [#latestMillis] returns 12:00.
public interface Clock {
  /// Two clocks are considered to agree if they differ by no more than this.
  Duration TOLERANCE = Duration.ofSeconds(30);

  /// The start of 2026, before the first release. An earlier time, as shown by a clock with a dead
  /// battery, is treated as wrong no matter how long it persists or how many other clocks agree.
  long FIRST_PLAUSIBLE_MILLIS = 1_767_225_600_000L;

  /// Wall-clock milliseconds since 1970-01-01T00:00:00Z. They may jump.
  long currentMillis();

  /// Monotonic nanoseconds since an arbitrary origin.
  long nanoTime();

  /// A lower bound on the true time, for when [#currentMillis] is in doubt after a clock jump.
  /// Object locks expire and data is permanently deleted by this time, so that neither happens too
  /// early. See decision 18.
  default long earliestMillis() {
    return currentMillis();
  }

  /// An upper bound on the true time. New data is timestamped with it, so that the data doesn't
  /// expire early and its object lock isn't too short.
  default long latestMillis() {
    return currentMillis();
  }

  /// The machine's uncorrected wall-clock time. It differs from [#currentMillis] on a cluster node
  /// that has corrected its time because the other nodes' clocks outvote its own.
  default long machineMillis() {
    return currentMillis();
  }

  /// A monotonic time that other processes can compare with theirs.
  default Uptime uptime() {
    return Uptime.ofProcess(nanoTime());
  }

  /// Lengthens a timeout according to how overloaded this machine currently is ([MachineLoad]).
  ///
  /// For example, with 8 runnable threads per core, the system clock turns 10 seconds into 20.
  default Duration stretch(Duration time) {
    return time;
  }

  /// Returns a view of this clock whose monotonic time runs slower while the machine is overloaded,
  /// by the same factor that [#stretch] applies. Use it to decide that another node is late, but
  /// never for a safety guarantee. Its [#nanoTime] isn't comparable with this clock's, and may step
  /// back slightly when the factor rises.
  default Clock paced() {
    return this;
  }

  /// The machine's own clock.
  static Clock system() {
    return SystemClock.INSTANCE;
  }
}
