package dev.millrace.base;

import java.time.Duration;

/// A snapshot of the machine's load, which keeps timeouts from expiring merely because the machine
/// is overloaded. It gives the factor by which timeouts are lengthened, and a *paced* time that
/// runs slower by that factor. For example, 8 runnable threads per core give a factor of 2.
///
/// @param runnable the moving average of running and runnable threads per core
/// @param realNanos the monotonic time of the last sample
/// @param pacedNanos the paced time at that moment
record LoadFactor(double runnable, long realNanos, long pacedNanos) {
  /// Normal timeouts allow for this many runnable threads per core.
  private static final double TOLERATED_THREADS_PER_CORE = 4;

  private static final double MAX_SLOWDOWN = 16;

  /// The weight of a new sample in the moving average.
  private static final double WEIGHT = 0.25;

  static LoadFactor idle(long nowNanos) {
    return new LoadFactor(0, nowNanos, nowNanos);
  }

  /// Returns the state after another sample.
  LoadFactor withSample(long nowNanos, double sample) {
    return new LoadFactor(
        runnable + WEIGHT * (sample - runnable), nowNanos, pacedNanosAt(nowNanos));
  }

  /// The factor by which time-outs grow. It is 1 on a machine that is not overloaded.
  double slowdown() {
    return Math.clamp(runnable / TOLERATED_THREADS_PER_CORE, 1, MAX_SLOWDOWN);
  }

  Duration stretch(Duration time) {
    return runnable <= TOLERATED_THREADS_PER_CORE
        ? time
        : Duration.ofNanos((long) (time.toNanos() * slowdown()));
  }

  long pacedNanosAt(long nowNanos) {
    return pacedNanos + (long) ((nowNanos - realNanos) / slowdown());
  }
}
