package dev.millrace.analysis.ecg;

/// Tests whether the RR intervals around a beat follow a pattern, which those of atrial
/// fibrillation don't.
///
/// It compares the mean absolute difference between intervals that are 1, 2, … beats apart (a
/// variogram). In fibrillation, all lags give about the same difference. In a breathing cycle such
/// as 800, 900, 1100, 1000, 850 ms, the difference is 120 ms at lag 1, 180 ms at lag 2, and 0 at
/// lag 5. Unlike an autocorrelation, these figures hardly react to a change in the mean rate.
final class IntervalPattern {
  private static final int MAX_LAG = 8;
  private static final int WIDE_WINDOW_RADIUS = 64;

  /// The number of beats on each side in the narrow window. A pattern must show there as well as in
  /// the wide window, so that a pattern nearby can't hide a brief episode of fibrillation.
  private static final int NARROW_WINDOW_RADIUS = 20;

  /// The ratio of lag 2 to lag 1 above which intervals are considered smooth. Sustained
  /// fibrillation stays below it.
  private static final double SMOOTH_RATIO = 1.1;

  /// The ratio of the best lag to the mean of all lags below which intervals are considered
  /// periodic. Sustained fibrillation stays above it.
  private static final double PERIODIC_RATIO = 0.89;

  /// A ratio must pass its threshold by a margin, to rule out chance. The margin is this factor
  /// divided by the square root of the number of intervals in the window.
  private static final double CHANCE_MARGIN_FACTOR = 1.7;

  /// The cumulative sums of the differences, indexed by lag.
  private final double[][] sums;

  /// The cumulative number of differences that are in those sums, indexed by lag.
  private final int[][] counts;

  /// @param intervals the RR interval before each beat, or NaN to exclude it
  /// @param premature marks the intervals that are excluded but keep their place in the breathing
  ///   cycle
  IntervalPattern(double[] intervals, boolean[] premature) {
    this.sums = new double[MAX_LAG + 1][intervals.length + 1];
    this.counts = new int[MAX_LAG + 1][intervals.length + 1];
    // Lags are counted in this compacted series. It omits the excluded intervals, except that a
    // premature one keeps its position.
    double[] retainedIntervals = new double[intervals.length];
    int size = 0;
    for (int i = 0; i < intervals.length; i++) {
      for (int lag = 1; lag <= MAX_LAG; lag++) {
        boolean counted = intervals[i] > 0 && size >= MAX_LAG && retainedIntervals[size - lag] > 0;
        counts[lag][i + 1] = counts[lag][i] + (counted ? 1 : 0);
        sums[lag][i + 1] =
            sums[lag][i] + (counted ? Math.abs(intervals[i] - retainedIntervals[size - lag]) : 0);
      }
      if (intervals[i] > 0 || premature[i]) {
        retainedIntervals[size++] = intervals[i];
      }
    }
  }

  /// Whether the intervals rise and fall gradually, as in respiratory sinus arrhythmia.
  boolean isSmooth(int beat) {
    return smoothness(beat, WIDE_WINDOW_RADIUS) > SMOOTH_RATIO + margin(beat)
        && smoothness(beat, NARROW_WINDOW_RADIUS) > SMOOTH_RATIO;
  }

  /// Whether the intervals repeat every few beats, as with fast breathing or trigeminy.
  boolean isPeriodic(int beat) {
    return bestLagRatio(beat, WIDE_WINDOW_RADIUS) < PERIODIC_RATIO - margin(beat)
        && bestLagRatio(beat, NARROW_WINDOW_RADIUS) < PERIODIC_RATIO - margin(beat) / 2;
  }

  private double smoothness(int beat, int radius) {
    return mean(2, beat, radius) / mean(1, beat, radius);
  }

  private double bestLagRatio(int beat, int radius) {
    double least = Double.POSITIVE_INFINITY;
    double total = 0;
    for (int lag = 1; lag <= MAX_LAG; lag++) {
      double mean = mean(lag, beat, radius);
      least = Math.min(least, mean);
      total += mean;
    }
    return least * MAX_LAG / total;
  }

  private double margin(int beat) {
    int end = end(beat, WIDE_WINDOW_RADIUS);
    return CHANCE_MARGIN_FACTOR
        / Math.sqrt(counts[1][end] - counts[1][Math.max(0, end - 2 * WIDE_WINDOW_RADIUS)]);
  }

  private double mean(int lag, int beat, int radius) {
    int end = end(beat, radius);
    int from = Math.max(0, end - 2 * radius);
    return (sums[lag][end] - sums[lag][from]) / (counts[lag][end] - counts[lag][from]);
  }

  /// Returns the end of the window around a beat. A window that would cross either end of the
  /// series is shifted inside it.
  private int end(int beat, int radius) {
    return Math.min(counts[1].length - 1, Math.max(beat, radius) + radius);
  }
}
