package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.List;
import java.util.Optional;

/// Checks whether zero readings, which are dropped as "no signal", may hide a more severe episode.
/// An episode is a period in which a vital sign is beyond a limit. For example, if SpO2 is very low
/// for 20 seconds and then reads 0 for five minutes, the episode is assessed as if it had continued
/// through the zeros.
///
/// A *run* is everything between two values that are within the limit. A severity *threshold*
/// combines a level with a minimum duration, such as an SpO2 below 80% for 60 seconds. Not
/// thread-safe. See `docs/design/analysis.md`.
final class EpisodeZeros {
  /// Abnormal values must last this long to be extended through zeros, because a slipping sensor
  /// writes false values for a moment.
  static final long MIN_ABNORMAL_MICROS = 10_000_000;

  private final List<Threshold> thresholds;
  private final Timeline timeline;

  /// Holds, for each severity threshold, the total duration of the zeros in the runs that were
  /// beyond that threshold for at least `MIN_ABNORMAL_MICROS`.
  private final long[] addedMicros;

  private long totalZeroMicros;
  private long zeroMicrosInRun;

  /// The longest stretch of zeros in the current run.
  private Optional<Report.Stretch> longestOfRun = Optional.empty();

  /// The longest stretch of zeros in the runs that reached `severity`.
  private Optional<Report.Stretch> worst = Optional.empty();

  /// The highest severity that a run with zeros has reached, counting its zeros as abnormal.
  private Severity severity = Severity.MILD;

  EpisodeZeros(List<Threshold> thresholds, Timeline timeline) {
    this.thresholds = thresholds;
    this.timeline = timeline;
    this.addedMicros = new long[thresholds.size()];
  }

  /// Adds a stretch of zeros to the current run. The recording's end is passed as `Long.MAX_VALUE`,
  /// so the stretch is never marked as lasting until the end.
  void add(long fromMicros, long lengthMicros) {
    zeroMicrosInRun += lengthMicros;
    if (lengthMicros / 1e6 > seconds(longestOfRun)) {
      longestOfRun =
          Optional.of(timeline.stretch(fromMicros, fromMicros + lengthMicros, Long.MAX_VALUE));
    }
  }

  /// Ends a run, and calculates the severity that it would have if its zeros had been abnormal
  /// values too.
  ///
  /// @param seenMicros how long the run's real values were beyond the limit
  /// @param beyondMicros how long they were beyond each severity threshold
  void endRun(long seenMicros, long[] beyondMicros) {
    if (zeroMicrosInRun > 0 && seenMicros >= MIN_ABNORMAL_MICROS) {
      totalZeroMicros += zeroMicrosInRun;
      Severity reached = Severity.MILD;
      for (int i = 0; i < beyondMicros.length; i++) {
        if (beyondMicros[i] >= MIN_ABNORMAL_MICROS) {
          addedMicros[i] += zeroMicrosInRun;
          Threshold threshold = thresholds.get(i);
          if (beyondMicros[i] + zeroMicrosInRun >= threshold.seconds() * 1e6
              && threshold.severity().compareTo(reached) > 0) {
            reached = threshold.severity();
          }
        }
      }
      if (reached.compareTo(severity) > 0
          || (reached == severity && seconds(longestOfRun) > seconds(worst))) {
        severity = reached;
        worst = longestOfRun;
      }
    }
    zeroMicrosInRun = 0;
    longestOfRun = Optional.empty();
  }

  long totalZeroMicros() {
    return totalZeroMicros;
  }

  long zeroMicrosBeyond(int threshold) {
    return addedMicros[threshold];
  }

  /// Returns the worst stretch of zeros, if the zeros would make the episodes more severe than
  /// `observedSeverity`.
  ///
  /// @param totalNeedsReview whether all episodes and their zeros together are long enough to need
  ///   review
  Optional<Report.Zeros> finish(String sign, Severity observedSeverity, boolean totalNeedsReview) {
    Severity reached = severity == Severity.MILD && totalNeedsReview ? Severity.MODERATE : severity;
    if (reached.compareTo(observedSeverity) <= 0) {
      return Optional.empty();
    }
    Report.Zeros.Context context =
        reached == Severity.SEVERE
            ? Report.Zeros.Context.IN_SEVERE_EPISODE
            : Report.Zeros.Context.IN_EPISODE;
    return worst.map(stretch -> new Report.Zeros(sign, stretch, totalZeroMicros / 1e6, context));
  }

  private static double seconds(Optional<Report.Stretch> stretch) {
    return stretch.map(Report.Stretch::seconds).orElse(0.0);
  }
}
