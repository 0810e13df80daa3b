package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Finds premature beats and their compensatory pauses from RR intervals (the times between
/// heartbeats) alone, for recordings that have no ECG waveform to show the shapes of the beats.
///
/// In 800, 820, 450, 1190, 810 ms, the third and fourth intervals are such a pair: together they
/// last two usual intervals. Atrial fibrillation has similar pairs by chance, so a pair counts only
/// if its two intervals differ far more than the other intervals nearby do. This ratio is the
/// pair's *contrast*.
final class PrematurePairs {
  private static final int MEDIAN_WINDOW_RADIUS = 8;
  private static final int SCATTER_WINDOW_RADIUS = 12;

  /// A premature interval is shorter than this fraction of both the local median interval and the
  /// preceding interval.
  private static final double MAX_PREMATURE_RATIO = 0.87;

  /// The mean of a pair may differ from the usual interval by this share, because of breathing.
  private static final double TOLERANCE = 0.2;

  /// A pair's contrast must normally exceed `CLEAR_CONTRAST`. This lower contrast is enough if
  /// there are `MIN_FREQUENT_PAIRS` such pairs within `FREQUENT_BEATS` beats.
  private static final double MIN_CONTRAST = 4;

  private static final double CLEAR_CONTRAST = 7;
  private static final int MIN_FREQUENT_PAIRS = 4;
  private static final int FREQUENT_BEATS = 80;

  /// @param index the index of the short interval
  /// @param contrast the difference between the two intervals, as a multiple of the median
  ///   difference between other successive intervals
  private record Pair(int index, double contrast) {}

  private PrematurePairs() {}

  /// Returns, for each interval, whether it is the short or the long interval of a pair.
  ///
  /// @param intervals the RR interval before each beat, or NaN
  static boolean[] find(double[] intervals) {
    boolean[] paired = candidates(intervals);
    // Measure the ordinary beat-to-beat variation (scatter) in the intervals outside the pairs.
    int[] others =
        IntStream.range(0, intervals.length).filter(i -> !paired[i] && intervals[i] > 0).toArray();
    double[] steps = new double[others.length];
    Arrays.setAll(
        steps,
        i -> i == 0 ? Double.NaN : Math.abs(intervals[others[i]] - intervals[others[i - 1]]));
    double[] scatter = Medians.movingMedian(steps, SCATTER_WINDOW_RADIUS);
    List<Pair> pairs = new ArrayList<>();
    // Compute each candidate's contrast. `scatter` is indexed like `others`, so `next` tracks the
    // position in `others` that corresponds to `i`.
    for (int i = 0, next = 0; i < intervals.length && others.length > 0; i += paired[i] ? 2 : 1) {
      while (next + 1 < others.length && others[next] < i) {
        next++;
      }
      double contrast =
          paired[i] ? (intervals[i + 1] - intervals[i]) / highestNear(scatter, next) : 0;
      if (contrast > MIN_CONTRAST) {
        pairs.add(new Pair(i, contrast));
      }
    }
    boolean[] found = new boolean[intervals.length];
    for (int i = 0; i < pairs.size(); i++) {
      if (pairs.get(i).contrast > CLEAR_CONTRAST || isFrequent(pairs, i)) {
        Arrays.fill(found, pairs.get(i).index, pairs.get(i).index + 2, true);
      }
    }
    return found;
  }

  /// Whether the pair is one of `MIN_FREQUENT_PAIRS` consecutive pairs within `FREQUENT_BEATS`.
  private static boolean isFrequent(List<Pair> pairs, int pair) {
    return IntStream.rangeClosed(
            Math.max(0, pair - MIN_FREQUENT_PAIRS + 1),
            Math.min(pair, pairs.size() - MIN_FREQUENT_PAIRS))
        .anyMatch(first ->
            pairs.get(first + MIN_FREQUENT_PAIRS - 1).index - pairs.get(first).index
                <= FREQUENT_BEATS);
  }

  /// Returns the scatter (the median difference between successive intervals) before or after an
  /// interval, whichever is higher. At the start or end of a fibrillation, the scatter is high on
  /// one side only.
  private static double highestNear(double[] scatter, int index) {
    return Math.max(
        scatter[Math.max(0, index - SCATTER_WINDOW_RADIUS)],
        scatter[Math.min(scatter.length - 1, index + SCATTER_WINDOW_RADIUS)]);
  }

  /// Marks both intervals of every possible pair: a short interval and a longer one, whose mean is
  /// close to the usual interval.
  private static boolean[] candidates(double[] intervals) {
    double[] means = new double[intervals.length];
    Arrays.setAll(
        means, i -> i + 1 < means.length ? (intervals[i] + intervals[i + 1]) / 2 : Double.NaN);
    double[] localMedian = Medians.movingMedian(means, MEDIAN_WINDOW_RADIUS);
    boolean[] paired = new boolean[intervals.length];
    // The first interval must be clearly shorter than the usual interval, the previous interval and
    // the pair's own mean (`means[i]`).
    for (int i = 1; i + 1 < intervals.length; i++) {
      if (!paired[i]
          && intervals[i] < MAX_PREMATURE_RATIO * Math.min(localMedian[i], intervals[i - 1])
          && intervals[i] < MAX_PREMATURE_RATIO * means[i]
          && Math.abs(means[i] / localMedian[i] - 1) < TOLERANCE) {
        paired[i] = true;
        paired[i + 1] = true;
      }
    }
    return paired;
  }
}
