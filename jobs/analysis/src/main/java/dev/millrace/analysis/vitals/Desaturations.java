package dev.millrace.analysis.vitals;

/// Counts the falls of an SpO2 under its baseline that last 10 seconds or more. Not thread-safe.
///
/// The baseline is the mean of the last 120 seconds outside falls, rounded to a whole percent. A
/// fall that lasts longer than that counts once, and its level is the new baseline.
final class Desaturations {
  static final long LEAST_MICROS = 10_000_000;
  private static final long SECOND_MICROS = 1_000_000;
  private static final int BASELINE_SECONDS = 120;

  /// Samples that were scaled from whole numbers miss them by up to this.
  private static final double TOLERANCE = 0.01;

  private final int points;

  /// A ring with one value for each second.
  private final double[] baseline = new double[BASELINE_SECONDS];

  private long seconds;
  private double sum;
  private long unsampledMicros;
  private double threshold = Double.NaN;
  private long fallenMicros;
  private long count;

  /// @param points the least depth of a fall
  Desaturations(int points) {
    this.points = points;
  }

  /// Adds a value that holds for `lengthMicros`.
  void add(double value, long lengthMicros) {
    if (value <= threshold) {
      count += fallenMicros < LEAST_MICROS && fallenMicros + lengthMicros >= LEAST_MICROS ? 1 : 0;
      fallenMicros += lengthMicros;
      if (fallenMicros > BASELINE_SECONDS * SECOND_MICROS) {
        restart();
      }
      return;
    }
    fallenMicros = 0;
    unsampledMicros += Math.min(lengthMicros, BASELINE_SECONDS * SECOND_MICROS);
    for (; unsampledMicros > 0; unsampledMicros -= SECOND_MICROS) {
      int at = (int) (seconds % BASELINE_SECONDS);
      sum += value - (seconds++ < BASELINE_SECONDS ? 0 : baseline[at]);
      baseline[at] = value;
      threshold = Math.rint(sum / Math.min(seconds, BASELINE_SECONDS)) - points + TOLERANCE;
    }
  }

  /// Forgets the baseline, as after a gap.
  void restart() {
    seconds = 0;
    sum = 0;
    fallenMicros = 0;
    threshold = Double.NaN;
  }

  long count() {
    return count;
  }
}
