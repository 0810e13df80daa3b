package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import java.util.Arrays;
import java.util.stream.IntStream;

/// Finds runs of fast heartbeats in a series of RR intervals (the times between beats, in seconds).
/// Runs need their own search because all intervals within a run are short, so none of its beats
/// looks early compared with its neighbours.
///
/// A run must start or end suddenly, or both. At its other end, the rate may change gradually, but
/// only over a few beats. This distinguishes a run from exercise and breathing, which change the
/// rate gradually at both ends. For example, the intervals 1.0, 1.0, 0.5, 0.5, 0.5, 1.0 s contain a
/// run of three beats.
///
/// The class also finds *salvos*, which are short runs separated only by single slow beats.
///
/// An interval is NaN where it is unknown, which is called a *gap*. Any comparison with NaN is
/// false, so `!(a < b)` means "`a >= b`, or there is a gap", and `interval > 0` means "not a gap".
/// A run that borders on a gap therefore counts as starting or ending suddenly.
final class TachycardiaRuns {
  /// A fast rhythm that lasts for more beats than this is considered the usual rhythm, unless it
  /// starts at full speed.
  static final int MAX_BEATS = 2000;

  /// The intervals in a run are at most this fraction of the intervals before it.
  private static final double FAST_INTERVAL_RATIO = 0.8;

  /// The factor by which the interval must change from one beat to the next for the start or end of
  /// a run to be sudden.
  private static final double SUDDEN_CHANGE_RATIO = 1.22;

  /// The number of recent intervals whose median is the *baseline*, the usual interval.
  private static final int BASELINE_BEATS = 7;

  /// A run of more than this many beats must exceed 100 beats per minute (`SLOWEST_SECONDS`). If it
  /// is slower, it may be the normal rhythm, next to an abnormally slow one in which every second
  /// beat is blocked, for example.
  private static final int MAX_SHORT_RUN_BEATS = 5;

  private static final double SLOWEST_SECONDS = 0.6;

  /// An interval longer than this multiple of the next may be the slow beat between two salvos. The
  /// ratio is above 2 because one blocked or missed beat can make an interval up to twice as long
  /// as the next.
  private static final double SALVO_START_RATIO = 2.1;

  /// Once several salvos have been found in a row, this smaller ratio between an interval and the
  /// next is enough to begin another.
  private static final double SALVO_REPEAT_RATIO = 1.6;

  private static final int MAX_SALVO_BEATS = 20;
  private static final int MIN_SALVOS = 3;

  /// Limits for a run that speeds up or slows down gradually. Its intervals must be below
  /// `CLEARLY_FAST` times the usual one, and must return to `RECOVERED` times the usual one within
  /// `MAX_RAMP_BEATS` beats.
  private static final double CLEARLY_FAST = 0.75;

  private static final double RECOVERED = 0.94;
  private static final int MAX_RAMP_BEATS = 20;

  /// The interval at 130 beats per minute. Exercise doesn't raise the rate this far from one beat
  /// to the next, so such a jump marks a paroxysmal (sudden) tachycardia.
  private static final double PAROXYSMAL_SECONDS = 60.0 / 130;

  private final double[] intervals;

  /// For each beat, the number of beats in its run, or 0. To *mark* a run is to fill this in.
  private final int[] lengths;

  private TachycardiaRuns(double[] intervals) {
    this.intervals = intervals;
    this.lengths = new int[intervals.length];
  }

  /// Returns, for each beat, the number of beats in its run, or 0 if it is not in a run.
  ///
  /// @param intervals the RR interval before each beat, or NaN
  static int[] lengths(double[] intervals) {
    TachycardiaRuns runs = new TachycardiaRuns(intervals);
    runs.findRuns(/* markAll= */ true);
    // `findRuns` only finds runs that start suddenly. Search the reversed series too, to find the
    // runs that start gradually and end suddenly.
    TachycardiaRuns backward =
        new TachycardiaRuns(
            IntStream.range(0, intervals.length)
                .mapToDouble(i -> intervals[intervals.length - 1 - i])
                .toArray());
    backward.findRuns(/* markAll= */ false);
    for (int i = 0; i < intervals.length; i++) {
      int length = backward.lengths[intervals.length - 1 - i];
      // Adopt a long run from the backward search, unless it overlaps one that is at least as long.
      if (length > MAX_SHORT_RUN_BEATS) {
        if (Arrays.stream(runs.lengths, i, i + length)
            .allMatch(existingLength -> existingLength < length)) {
          Arrays.fill(runs.lengths, i, i + length, length);
        }
        i += length - 1;
      }
    }
    runs.findSalvos();
    return runs.lengths;
  }

  /// Marks the runs that begin suddenly. The baseline for each run is the median of the recent
  /// intervals outside runs.
  ///
  /// @param markAll whether to mark all such runs. The backward search passes false, to mark only
  ///   those that the forward search can miss
  private void findRuns(boolean markAll) {
    double[] baseline = new double[BASELINE_BEATS];
    // Until there are recent intervals, use the median of the first `MAX_BEATS`.
    Arrays.fill(baseline, Medians.of(intervals, 0, MAX_BEATS));
    int baselineUpdates = 0;
    int start = 1;
    while (start < intervals.length) {
      boolean sudden = !(intervals[start - 1] < SUDDEN_CHANGE_RATIO * intervals[start]);
      int end = sudden ? findEndOfRun(start, Medians.of(baseline)) : start;
      if (end > start) {
        // Without `markAll`, mark two kinds of run: a long paroxysmal one that lasts until a gap or
        // the end of the series, and one that ends gradually.
        if (markAll
            || ((end == intervals.length || Double.isNaN(intervals[end]))
                && end - start > MAX_RAMP_BEATS
                && isParoxysmal(start, Medians.of(baseline)))
            || (end < intervals.length
                && intervals[end] < SUDDEN_CHANGE_RATIO * intervals[end - 1])) {
          Arrays.fill(lengths, start, end, end - start);
        }
      } else {
        // Use the mean of two intervals, which an early beat and its pause don't change.
        baseline[baselineUpdates++ % BASELINE_BEATS] =
            (intervals[start - 1] + intervals[start]) / 2;
      }
      start = end + 1;
    }
  }

  /// Returns the index of the first beat after the run that begins at `start`, or `start` if no run
  /// begins there.
  ///
  /// The candidate run lasts while its intervals are at most `FAST_INTERVAL_RATIO` of the baseline.
  ///
  /// - If it ends suddenly, it needs at least two beats. If it has more than `MAX_SHORT_RUN_BEATS`,
  ///   its mean rate must also exceed 100 beats per minute.
  /// - If it ends gradually, it must be longer than `MAX_SHORT_RUN_BEATS` and clearly fast. It is
  ///   then extended to the beat at which the usual rhythm returns.
  private int findEndOfRun(int start, double baselineInterval) {
    double limit = FAST_INTERVAL_RATIO * baselineInterval;
    int end = start;
    double sum = 0;
    for (; end < intervals.length && intervals[end] <= limit && end - start <= MAX_BEATS; end++) {
      sum += intervals[end];
    }
    int count = end - start;
    // The loop above stops after `MAX_BEATS`. Only a paroxysmal run is followed to its real end.
    if (count > MAX_BEATS && isParoxysmal(start, baselineInterval)) {
      while (end < intervals.length && intervals[end] <= limit) {
        end++;
      }
      return end;
    }
    boolean sudden =
        end == intervals.length || !(intervals[end] < SUDDEN_CHANGE_RATIO * intervals[end - 1]);
    // A run needs a known interval before or after it, to show that the rate changed at all.
    boolean hasAdjacentInterval =
        intervals[start - 1] > 0 || (end < intervals.length && intervals[end] > 0);
    if (!sudden && count > MAX_SHORT_RUN_BEATS && intervals[start - 1] > 0) {
      double fast = Medians.of(intervals, start, count);
      return fast < Math.min(SLOWEST_SECONDS, CLEARLY_FAST * baselineInterval)
          ? endOfRamp(start, end, baselineInterval)
          : start;
    }
    return count >= 2
            && sudden
            && hasAdjacentInterval
            && (count <= MAX_SHORT_RUN_BEATS || sum / count < SLOWEST_SECONDS)
        ? end
        : start;
  }

  /// Whether a run is at full speed from its first beats on.
  private boolean isParoxysmal(int start, double baselineInterval) {
    return intervals[start - 1] > 0
        && Medians.of(intervals, start, BASELINE_BEATS)
            < Math.min(PAROXYSMAL_SECONDS, CLEARLY_FAST * baselineInterval);
  }

  /// Returns the first beat at or after `from` at which the usual rhythm has returned. If that
  /// takes too long, returns `start`, which means that there is no run.
  private int endOfRamp(int start, int from, double baselineInterval) {
    for (int end = from; end < Math.min(intervals.length, from + MAX_RAMP_BEATS); end++) {
      if (intervals[end] >= RECOVERED * baselineInterval) {
        return end;
      }
    }
    return start;
  }

  /// Finds short runs that follow each other so closely that only single slow beats remain, as in
  /// 1.3, 0.4, 0.4, 1.3, 0.4, 0.4, 1.3, 0.4, 0.4 s. `findRuns` misses them, because its baseline is
  /// then fast too.
  ///
  /// `slow` collects the indexes of slow beats, and starts over when two are more than
  /// `MAX_SALVO_BEATS` apart. Once it holds `MIN_SALVOS` slow beats, the fast beats that follow
  /// each of them are marked as a salvo. From then on, a smaller drop in the interval
  /// (`SALVO_REPEAT_RATIO`) or a gap also begins a salvo, if it is close to the last slow beat.
  private void findSalvos() {
    int[] slow = new int[intervals.length];
    int count = 0;
    for (int i = 0; i + 1 < intervals.length; i++) {
      if (intervals[i] > SALVO_START_RATIO * intervals[i + 1]) {
        count = count > 0 && i - slow[count - 1] > MAX_SALVO_BEATS ? 0 : count;
        slow[count++] = i;
        for (int k = count - MIN_SALVOS; k >= 0 && k < count; k++) {
          markSalvo(slow[k] + 1);
        }
      } else if (count >= MIN_SALVOS
          && i - slow[count - 1] <= MAX_SALVO_BEATS
          && !(intervals[i] <= SALVO_REPEAT_RATIO * intervals[i + 1])) {
        markSalvo(i + 1);
      }
    }
  }

  /// Marks the salvo that begins at `start`, unless it has more than `MAX_SALVO_BEATS` beats. It
  /// lasts while the intervals stay below a limit, which lies a third of the way from its first
  /// interval to the slow one before it. For 0.4 s after 1.3 s, the limit is 0.7 s. If the slow
  /// interval is a gap, it is taken to be `SALVO_START_RATIO` times the first.
  private void markSalvo(int start) {
    double slow =
        Double.isNaN(intervals[start - 1])
            ? SALVO_START_RATIO * intervals[start]
            : intervals[start - 1];
    double limit = (slow + 2 * intervals[start]) / 3;
    int end = start;
    while (end < intervals.length && intervals[end] < limit && end - start <= MAX_SALVO_BEATS) {
      end++;
    }
    if (end - start <= MAX_SALVO_BEATS) {
      Arrays.fill(lengths, start, end, end - start);
    }
  }
}
