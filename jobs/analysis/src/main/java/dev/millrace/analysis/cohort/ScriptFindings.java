package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.ScriptReport;
import dev.millrace.client.operation.CohortOperations.SignSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Adds the results of a lab's own analysis script to a person's summary. The script can report
/// findings (something abnormal) and figures (named numbers, which are listed with the vital
/// signs). If it failed or has changed since it ran, that is recorded as an obstacle: a problem
/// that prevents the conclusion that all is normal.
///
/// A recording is only declared normal if at least one vital sign was checked, and running a script
/// doesn't count toward that. A script can therefore make the outcome more serious, but never less.
public final class ScriptFindings {
  /// The prefix that marks a script's figures in the list of vital signs.
  public static final String PREFIX = "script:";

  /// The name of the single statistic that a script's figure has. Real vital signs never have it.
  public static final String VALUE = "value";

  /// The obstacle reported when the script or its environment has changed or been deleted since the
  /// analysis.
  public static final String STALE =
      "the lab's script or its environment has changed since this analysis";

  /// The maximum number of script findings. An assessment lists only a few findings, and the
  /// built-in ones must not be crowded out.
  private static final int MAX_FINDINGS = 3;

  private ScriptFindings() {}

  /// Reports a run's obstacles and findings to `assessor`. Each obstacle is reported as affecting
  /// all of the data (a share of 1). Each finding gets the weight 0, the lowest among the findings
  /// of the same severity.
  static void assess(ReviewAssessor assessor, ScriptReport.Run run, boolean scriptChanged) {
    if (scriptChanged) {
      assessor.addDataProblem(1, STALE);
    }
    run.failure().ifPresent(why -> assessor.addDataProblem(1, failure(why)));
    run.findings().stream()
        .limit(MAX_FINDINGS)
        .forEach(finding ->
            assessor.addFinding(
                finding.severity(),
                0,
                "script",
                "the lab's script reports: " + finding.text(),
                Optional.empty()));
  }

  public static String failure(String why) {
    return "the lab's script failed: " + why;
  }

  static List<SignSummary> figures(Report report, Optional<Report.Person> person) {
    return report.script().stream()
        .flatMap(script -> script.runFor(person).figures().stream())
        .flatMap(figure ->
            figure.value().stream()
                .map(value ->
                    new SignSummary(PREFIX + figure.name(), figure.unit(), Map.of(VALUE, value))))
        .toList();
  }

  /// Whether an entry in the list of vital signs is really a number that a script reported.
  public static boolean isFigure(SignSummary sign) {
    return sign.figures().containsKey(VALUE);
  }
}
