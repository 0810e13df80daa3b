package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import java.util.Arrays;
import java.util.stream.IntStream;

/// Detects atrial fibrillation in RR intervals, using the method of Petrėnas, Marozas and Sörnmo
/// (Computers in Biology and Medicine 65, 2015). See `docs/design/analysis.md`.
///
/// In fibrillation, the RR intervals (the times between beats) vary at random. The detector takes
/// the eight intervals around each beat, and computes the fraction of their pairs that differ by
/// more than 30 ms. It reports fibrillation if that fraction, divided by the mean interval in
/// seconds, exceeds `THRESHOLD`.
///
/// A median filter first removes isolated early beats. Bigeminy, in which short and long intervals
/// alternate, survives that filter: the filter only swaps the short and the long ones. That leaves
/// the window's sum unchanged, so a change below `BIGEMINY_THRESHOLD` rules out fibrillation.
final class FibrillationDetector {
  private static final int WINDOW = 8;
  private static final int PAIRS = WINDOW * (WINDOW - 1) / 2;
  private static final double DIFFERENT_SECONDS = 0.03;
  private static final double SMOOTHING = 0.02;
  private static final double BIGEMINY_THRESHOLD = 2e-4;
  private static final double THRESHOLD = 0.725;

  private FibrillationDetector() {}

  /// Returns, for each beat, whether it is in atrial fibrillation.
  ///
  /// @param intervals the RR interval before each beat, or NaN
  static boolean[] detect(double[] intervals) {
    boolean[] found = new boolean[intervals.length];
    int[] beats = IntStream.range(0, intervals.length).filter(i -> intervals[i] > 0).toArray();
    if (beats.length < WINDOW) {
      return found;
    }
    double[] raw = IntStream.of(beats).mapToDouble(i -> intervals[i]).toArray();
    double[] filtered = Medians.movingMedian(raw, 1);
    // For the window around each beat, `differing` is the fraction of its pairs of intervals that
    // differ. `changeByFilter` is the squared relative change that the filter made to its sum.
    double[] differing = new double[raw.length];
    double[] changeByFilter = new double[raw.length];
    for (int n = 0; n < raw.length; n++) {
      int from = Math.clamp(n - WINDOW / 2, 0, raw.length - WINDOW);
      double sum = 0;
      double change = 0;
      for (int i = from; i < from + WINDOW; i++) {
        sum += raw[i];
        change += filtered[i] - raw[i];
        for (int j = from; j < i; j++) {
          differing[n] += Math.abs(filtered[i] - filtered[j]) > DIFFERENT_SECONDS ? 1.0 / PAIRS : 0;
        }
      }
      changeByFilter[n] = change * change / (sum * sum);
    }
    smooth(differing);
    smooth(changeByFilter);
    // From here on, `raw[n]` is the local mean interval.
    smooth(raw);
    for (int n = 0; n < raw.length; n++) {
      found[beats[n]] =
          changeByFilter[n] >= BIGEMINY_THRESHOLD && differing[n] / raw[n] > THRESHOLD;
    }
    return found;
  }

  /// Replaces the values with their exponential moving average, in a forward and then a backward
  /// pass: for three values, `at` is 0, 1, 2, 2, 1, 0. The average starts as the mean of the first
  /// `1 / SMOOTHING` values.
  private static void smooth(double[] values) {
    double mean = Arrays.stream(values).limit(Math.round(1 / SMOOTHING)).average().orElseThrow();
    for (int i = 0; i < 2 * values.length; i++) {
      int at = Math.min(i, 2 * values.length - 1 - i);
      mean += SMOOTHING * (values[at] - mean);
      values[at] = mean;
    }
  }
}
