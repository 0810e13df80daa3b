package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import java.util.Arrays;

/// Finds runs of fast beats. Within a run the fast interval is the usual one, so no beat of it is
/// early by comparison with its neighbours. A run begins and ends suddenly; effort and breathing
/// change the rate gradually.
final class FastRuns {
  /// A faster rhythm of more beats is the usual one.
  static final int MOST_BEATS = 2000;

  /// The intervals of a run have at most this share of those before it.
  private static final double FAST = 0.8;

  /// At both ends of a run, the interval changes by this factor from one beat to the next.
  private static final double SUDDEN = 1.22;

  private static final int BEFORE = 7;

  /// A run of more beats must have more than 100 a minute. Otherwise the slow rhythm beside it may
  /// be the exception, as when every second beat is blocked.
  private static final int SHORT_RUN = 5;

  private static final double SLOWEST_SECONDS = 0.6;

  /// One blocked or missed beat makes an interval at most twice as long as the next.
  private static final double SLOW = 2.1;

  private static final int MOST_SALVO_BEATS = 20;
  private static final int LEAST_SALVOS = 3;

  private final double[] intervals;
  private final int[] lengths;

  private FastRuns(double[] intervals) {
    this.intervals = intervals;
    this.lengths = new int[intervals.length];
  }

  /// For each beat the number of beats in its run, or 0.
  ///
  /// @param intervals the one before each beat, or NaN
  static int[] lengths(double[] intervals) {
    FastRuns runs = new FastRuns(intervals);
    runs.findRuns();
    runs.findSalvos();
    return runs.lengths;
  }

  private void findRuns() {
    double[] before = new double[BEFORE];
    Arrays.fill(before, Medians.of(intervals, 0, MOST_BEATS));
    int taken = 0;
    int start = 1;
    while (start < intervals.length) {
      boolean sudden = !(intervals[start - 1] < SUDDEN * intervals[start]);
      int end = sudden ? end(start, FAST * Medians.of(before)) : start;
      if (end > start) {
        Arrays.fill(lengths, start, end, end - start);
      } else {
        // The mean of two is the same with and without an early beat.
        before[taken++ % BEFORE] = (intervals[start - 1] + intervals[start]) / 2;
      }
      start = end + 1;
    }
  }

  /// The beat after the run that begins at `start`, or `start` if none does.
  private int end(int start, double limit) {
    int end = start;
    double sum = 0;
    for (; end < intervals.length && intervals[end] <= limit && end - start <= MOST_BEATS; end++) {
      sum += intervals[end];
    }
    int count = end - start;
    boolean sudden = end == intervals.length || !(intervals[end] < SUDDEN * intervals[end - 1]);
    boolean seen = intervals[start - 1] > 0 || (end < intervals.length && intervals[end] > 0);
    return count >= 2 && sudden && seen && (count <= SHORT_RUN || sum / count < SLOWEST_SECONDS)
        ? end
        : start;
  }

  /// Finds short runs that follow each other so closely that only single slow beats remain.
  private void findSalvos() {
    int[] slow = new int[intervals.length];
    int count = 0;
    for (int i = 0; i + 1 < intervals.length; i++) {
      if (intervals[i] > SLOW * intervals[i + 1]) {
        count = count > 0 && i - slow[count - 1] > MOST_SALVO_BEATS ? 0 : count;
        slow[count++] = i;
        for (int k = count - LEAST_SALVOS; k >= 0 && k < count; k++) {
          markSalvo(slow[k] + 1);
        }
      }
    }
  }

  private void markSalvo(int start) {
    double limit = (intervals[start - 1] + 2 * intervals[start]) / 3;
    int end = start;
    while (end < intervals.length && intervals[end] < limit && end - start <= MOST_SALVO_BEATS) {
      end++;
    }
    if (end - start <= MOST_SALVO_BEATS) {
      Arrays.fill(lengths, start, end, end - start);
    }
  }
}
