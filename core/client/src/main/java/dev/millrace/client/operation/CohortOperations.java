package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.AnalysisOperations.OfResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The main figures of many analyses, as `cohort.csv` has them.
public final class CohortOperations {
  /// One call takes at most this many results.
  public static final int MOST_RESULTS = 1000;

  /// The results to sum up. The audit log gets one entry for each bucket.
  public record OfResults(List<OfResult> results) {}

  /// The summaries by `BUCKET/PATH`. A result is left out if it has no report that the caller may
  /// read.
  ///
  /// @param answered how many of the results, from the first on, fitted into this answer
  public record RecordingSummaries(Map<String, RecordingSummary> byResult, int answered) {}

  /// What the report of one recording says in short.
  ///
  /// @param file the name of its main file
  /// @param failure why it could not be analysed
  /// @param persons at least one, which has no name if the recording names no one
  public record RecordingSummary(
      String file,
      Optional<String> failure,
      long rowsIn,
      long kept,
      List<String> warnings,
      List<PersonSummary> persons) {}

  /// The figures of one person in one recording.
  ///
  /// @param from a date and time, or seconds if the recording has no calendar
  /// @param coverage the share of the time that has values, from 0 to 1
  /// @param priority 0 if nothing stands out. Higher ones come first
  /// @param reasons why it needs a look or could not be judged, the most important one first
  /// @param assessment absent in the answers of release 0.3.0
  public record PersonSummary(
      String name,
      Optional<String> from,
      Optional<String> to,
      Optional<Double> seconds,
      Optional<Double> coverage,
      double priority,
      List<String> reasons,
      List<SignSummary> signs,
      Optional<Assessment> assessment) {
    /// A summary without an assessment.
    public PersonSummary(
        String name,
        Optional<String> from,
        Optional<String> to,
        Optional<Double> seconds,
        Optional<Double> coverage,
        double priority,
        List<String> reasons,
        List<SignSummary> signs) {
      this(name, from, to, seconds, coverage, priority, reasons, signs, Optional.empty());
    }
  }

  /// Whether a person's recording needs a look. It is neither a diagnosis nor an alarm.
  ///
  /// @param headline the outcome in words: the worst finding, or why there is no judgement, or what
  ///   was checked
  /// @param findings the worst one first. Mild ones alone do not call for a look
  /// @param obstacles why the data can't show that nothing else stands out
  /// @param checked the signs that have limits and enough values
  /// @param worstEpisode in words, if any sign has an episode
  /// @param notChecked the channels that have values, but that nothing has judged
  /// @param sparkline of the sign with the worst finding, or else of the first one with limits
  public record Assessment(
      Outcome outcome,
      String headline,
      List<Finding> findings,
      List<String> obstacles,
      List<String> checked,
      Optional<String> worstEpisode,
      List<String> notChecked,
      Optional<Sparkline> sparkline) {
    /// An assessment with the fields of release 0.4.0.
    public Assessment(
        Outcome outcome,
        String headline,
        List<Finding> findings,
        List<String> obstacles,
        List<String> checked,
        Optional<String> worstEpisode) {
      this(
          outcome,
          headline,
          findings,
          obstacles,
          checked,
          worstEpisode,
          List.of(),
          Optional.empty());
    }

    /// The severity of the worst finding, if that calls for a look.
    public Optional<Severity> severity() {
      return findings.stream()
          .findFirst()
          .map(Finding::severity)
          .filter(worst -> worst != Severity.MILD);
    }

    /// The three outcomes, the most urgent one first.
    public enum Outcome {
      NEEDS_LOOK,
      NOT_JUDGED,
      NOTHING_STANDS_OUT
    }
  }

  /// The extremes of a sign in up to 48 equal steps of time. The lists have the same length.
  ///
  /// @param steps the numbers of the steps that have values, rising from 0
  public record Sparkline(
      String sign, List<Integer> steps, List<Double> lows, List<Double> highs) {}

  /// Something that a recording shows.
  ///
  /// @param sign the name of a vital sign, `ECG` or `NEWS2`
  /// @param text such as `SpO2 under 90 for 6 h 02 min; lowest 61 at 03:14`
  /// @param seconds its place in the charts, if it has one
  public record Finding(Severity severity, String sign, String text, Optional<Double> seconds) {}

  /// How far and how long something was beyond its limit, in rising order.
  public enum Severity {
    MILD,
    MODERATE,
    SEVERE
  }

  /// The figures of a vital sign, of the `ECG` or of `NEWS2`, by their names in `cohort.csv`.
  public record SignSummary(String name, String unit, Map<String, Double> figures) {}

  public static final Operation<OfResults, RecordingSummaries> SUMMARISE_ANALYSES =
      Operation.of(
          "summarise-analyses",
          "POST /analysis-summaries",
          SIGNED_IN,
          OfResults.class,
          RecordingSummaries.class,
          "Returns summary statistics for analyses and flags those that need review");

  static final List<Operation<?, ?>> ALL = List.of(SUMMARISE_ANALYSES);

  private CohortOperations() {}
}
