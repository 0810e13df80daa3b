package dev.millrace.balancer.plan;

import dev.millrace.model.Remaining;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Estimates a job's remaining time: the remaining bytes, divided by the median speed of a task and
/// by the number of usable task slots. The quartiles of that speed give the range. Speeds are
/// measured per *piece* (the part of the input that one task processes), and weighted by size,
/// because small pieces reflect startup time more than speed.
public final class RemainingTimeEstimator {
  /// The number of pieces whose speed must be known before an estimate is given.
  private static final int MIN_SAMPLES = 3;

  private RemainingTimeEstimator() {}

  /// How many bytes a piece has read, and how long that took.
  public record Pace(long bytes, long nanos) {
    /// Returns the time that `otherBytes` would take at this speed.
    public long nanosFor(long otherBytes) {
      return (long) ((double) nanos * otherBytes / bytes);
    }

    double bytesPerSecond() {
      return bytes * 1e9 / Math.max(1, nanos);
    }
  }

  /// Estimates the remaining time.
  ///
  /// @param remainingBytes the bytes that the current stage has yet to read, plus an estimate for
  ///   any later stages
  /// @param paces the speeds of the stage's pieces that finished most recently, or have been
  ///   running for at least a second. At first, this includes the speed known from earlier jobs
  /// @param pieces the number of tasks in the current stage, or 1 if the speed is known from
  ///   earlier jobs. If it is below three, that many samples are enough
  /// @param usableSlots the number of slots that can work on the remaining input at once
  /// @return empty while there is too little data
  public static Optional<Remaining> remaining(
      long remainingBytes, List<Pace> paces, int pieces, int usableSlots) {
    if (remainingBytes == 0) {
      return Optional.empty(); // A program can run for hours after it has read its input.
    }
    if (paces.size() < Math.min(MIN_SAMPLES, pieces) || usableSlots < 1) {
      return Optional.empty();
    }
    List<Pace> sorted =
        paces.stream().sorted(Comparator.comparingDouble(Pace::bytesPerSecond)).toList();
    double slow = quantile(sorted, 0.25);
    if (slow <= 0) {
      return Optional.empty();
    }
    // The median speed gives the expected time, the upper quartile the shortest time, and the lower
    // quartile the longest.
    return Optional.of(
        new Remaining(
            millis(remainingBytes, quantile(sorted, 0.5), usableSlots),
            millis(remainingBytes, quantile(sorted, 0.75), usableSlots),
            millis(remainingBytes, slow, usableSlots)));
  }

  /// Returns the speed at or below which the given fraction of all bytes was read.
  private static double quantile(List<Pace> sorted, double fraction) {
    long left = (long) (fraction * sorted.stream().mapToLong(Pace::bytes).sum());
    for (Pace pace : sorted) {
      left -= pace.bytes();
      if (left <= 0) {
        return pace.bytesPerSecond();
      }
    }
    return sorted.getLast().bytesPerSecond();
  }

  private static long millis(long bytes, double bytesPerSecond, int slots) {
    return (long) Math.ceil(bytes * 1000.0 / (bytesPerSecond * slots));
  }
}
