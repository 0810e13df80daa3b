package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.AnalysisOperations.OfResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Operations that return the key statistics of many analyses of patient-monitor recordings, so
/// that a cohort can be compared. The statistics are those in the exported `cohort.csv`. In the
/// names below, a *sign* is a vital sign, such as heart rate.
public final class CohortOperations {
  /// The maximum number of analysis results that one call can summarise.
  public static final int MOST_RESULTS = 1000;

  /// The results to summarise. The audit log gets one entry per bucket.
  public record OfResults(List<OfResult> results) {}

  /// The summaries, keyed by `BUCKET/PATH`. A result is omitted if it has no report that the caller
  /// may read.
  ///
  /// @param answered how many of the requested results, counting from the first, fitted in this
  ///   response
  public record RecordingSummaries(Map<String, RecordingSummary> byResult, int answered) {}

  /// A summary of one recording's report.
  ///
  /// @param file the name of the recording's main file
  /// @param failure why the recording could not be analysed
  /// @param rowsIn the number of rows that were read
  /// @param kept the number of those rows that the analysis kept
  /// @param persons at least one entry, which has no name if the recording doesn't identify anyone
  public record RecordingSummary(
      String file,
      Optional<String> failure,
      long rowsIn,
      long kept,
      List<String> warnings,
      List<PersonSummary> persons) {}

  /// The statistics for one person in one recording.
  ///
  /// @param from the start of the person's data: a date and time, or a number of seconds if the
  ///   recording has no absolute times
  /// @param to the end of the person's data, in the same format as `from`
  /// @param seconds the duration of the person's data
  /// @param coverage the fraction of the time that has values, from 0 to 1
  /// @param priority how urgently the recording needs review, or 0 if nothing stands out. Higher
  ///   values are listed first
  /// @param reasons why the recording needs review or could not be assessed, most important first
  public record PersonSummary(
      String name,
      Optional<String> from,
      Optional<String> to,
      Optional<Double> seconds,
      Optional<Double> coverage,
      double priority,
      List<String> reasons,
      List<SignSummary> signs,
      Optional<Assessment> assessment) {}

  /// Whether a person's recording needs review. This is neither a diagnosis nor an alarm.
  ///
  /// @param headline the outcome in words: the worst finding, why no assessment was possible, or
  ///   what was checked
  /// @param findings worst first. Mild findings alone don't require review
  /// @param obstacles problems with the data that could hide further findings
  /// @param checked the vital signs that have *limits* (a normal range) and enough values
  /// @param worstEpisode a description of the worst period in which a vital sign was outside its
  ///   limits, if there is one
  /// @param notChecked the recorded signals that have values but were not assessed
  /// @param sparkline a small chart of the vital sign with the worst finding, or otherwise of the
  ///   first one with limits
  public record Assessment(
      Outcome outcome,
      String headline,
      List<Finding> findings,
      List<String> obstacles,
      List<String> checked,
      Optional<String> worstEpisode,
      List<String> notChecked,
      Optional<Sparkline> sparkline) {

    /// The severity of the worst finding, if it is severe enough to need review.
    public Optional<Severity> severity() {
      return findings.stream()
          .findFirst()
          .map(Finding::severity)
          .filter(worst -> worst != Severity.MILD);
    }

    /// The outcomes, most urgent first: the recording needs review, couldn't be assessed, or shows
    /// nothing unusual.
    public enum Outcome {
      NEEDS_LOOK,
      NOT_JUDGED,
      NOTHING_STANDS_OUT
    }
  }

  /// The minimum and maximum of a vital sign in each of up to 48 equal time steps. The lists have
  /// the same length.
  ///
  /// @param steps the zero-based indexes of the steps that have values, in ascending order
  public record Sparkline(
      String sign, List<Integer> steps, List<Double> lows, List<Double> highs) {}

  /// Something abnormal that the analysis detected in a recording.
  ///
  /// @param sign the name of a vital sign, `ECG`, or `NEWS2` (the National Early Warning Score)
  /// @param text a description such as `SpO2 under 90 for 6 h 02 min; lowest 61 at 03:14`
  /// @param seconds its position on the charts' time axis, if it has one
  public record Finding(Severity severity, String sign, String text, Optional<Double> seconds) {}

  /// The severity of a finding, based on how far and how long a value was beyond its limit. Listed
  /// from least to most severe.
  public enum Severity {
    MILD,
    MODERATE,
    SEVERE
  }

  /// The statistics of one vital sign, of the `ECG`, or of the `NEWS2` score.
  ///
  /// @param figures the values, keyed by their names in `cohort.csv`
  public record SignSummary(String name, String unit, Map<String, Double> figures) {}

  public static final Operation<OfResults, RecordingSummaries> SUMMARISE_ANALYSES =
      Operation.of(
          "summarise-analyses",
          "POST /analysis-summaries",
          SIGNED_IN,
          OfResults.class,
          RecordingSummaries.class,
          "Returns summary statistics for analyses and flags those that need review");

  private CohortOperations() {}
}
