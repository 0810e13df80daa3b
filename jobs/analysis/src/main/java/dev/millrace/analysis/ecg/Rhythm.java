package dev.millrace.analysis.ecg;

import dev.millrace.analysis.report.EcgSummary;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.Map;

/// Accumulates the statistics of a series of heartbeats, either for a whole recording or for one
/// time window.
///
/// Periods of irregular or paced rhythm are normally excluded from the heart rate variability. If
/// they make up most of the series, the remainder is not representative, so they are included.
final class Rhythm {
  private static final int RUN_BEATS = 3;

  private final HeartRateVariability regularVariability = new HeartRateVariability();
  private final HeartRateVariability overallVariability = new HeartRateVariability();
  private final DoubleSummaryStatistics rrMillis = new DoubleSummaryStatistics();
  private final Map<Beat.Kind, Long> kinds = new EnumMap<>(Beat.Kind.class);
  private long beats;
  private long normalBeats;
  private long earlyBeats;
  private long fastInARow;

  /// The number of runs of at least `RUN_BEATS` consecutive beats that are flagged as fast, and
  /// whose mean rate exceeds `FAST_RATE` (100 beats per minute).
  private long fastRuns;

  /// The time at which the current run of fast beats began, or NaN once the run has been counted in
  /// `fastRuns`.
  private double runStartSeconds;

  void add(Beat beat) {
    beats++;
    normalBeats += beat.label() == BeatLabel.NORMAL ? 1 : 0;
    earlyBeats += beat.label().isEarly() ? 1 : 0;
    fastInARow = beat.fast() ? fastInARow + 1 : 0;
    // A run of n beats spans n - 1 intervals, which gives its mean rate. Once a run has been
    // counted, its start is NaN, so the comparison is false for the rest of that run.
    if (fastInARow == 1) {
      runStartSeconds = beat.seconds();
    } else if (fastInARow >= RUN_BEATS
        && 60 * (fastInARow - 1) / (beat.seconds() - runStartSeconds) > EcgSummary.Run.FAST_RATE) {
      fastRuns++;
      runStartSeconds = Double.NaN;
    }
    kinds.merge(beat.rhythm(), 1L, Long::sum);
    if (!Double.isNaN(beat.intervalSeconds())) {
      rrMillis.accept(1000 * beat.intervalSeconds());
    }
    addTo(overallVariability, beat, beat.normalInterval());
    addTo(regularVariability, beat, beat.normalInterval() && beat.rhythm() == Beat.Kind.REGULAR);
  }

  /// Passes the RR interval (the time since the previous beat) to `variability`, or reports why it
  /// is left out. An interval of NaN means that this is the first beat, or that the signal had a
  /// gap. Only *normal* intervals, which lie between two normal beats, are ever included.
  private static void addTo(HeartRateVariability variability, Beat beat, boolean included) {
    if (included) {
      variability.add(beat.seconds(), 1000 * beat.intervalSeconds());
    } else if (Double.isNaN(beat.intervalSeconds())) {
      variability.gap();
    } else {
      variability.skip();
    }
  }

  long beats() {
    return beats;
  }

  long normalBeats() {
    return normalBeats;
  }

  long earlyBeats() {
    return earlyBeats;
  }

  long fastRuns() {
    return fastRuns;
  }

  /// The statistics of all RR intervals, in milliseconds.
  DoubleSummaryStatistics intervalMillis() {
    return rrMillis;
  }

  /// The mean heart rate in beats per minute, or NaN.
  double meanRate() {
    return 60_000.0 * rrMillis.getCount() / rrMillis.getSum();
  }

  /// The share of the beats that have this rhythm.
  double share(Beat.Kind kind) {
    return (double) kinds.getOrDefault(kind, 0L) / Math.max(1, beats);
  }

  boolean isMostlyRegular() {
    return share(Beat.Kind.REGULAR) >= share(Beat.Kind.IRREGULAR) + share(Beat.Kind.PACED);
  }

  EcgSummary.Variability variability() {
    return (isMostlyRegular() ? regularVariability : overallVariability).finish();
  }

  /// The fraction of the RR intervals that were excluded from the heart rate variability.
  double leftOutShare() {
    long intervals = rrMillis.getCount();
    return (double) (intervals - variability().nnIntervals()) / Math.max(1, intervals);
  }
}
