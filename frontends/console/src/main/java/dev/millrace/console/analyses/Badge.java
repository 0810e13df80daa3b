package dev.millrace.console.analyses;

import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.Locale;
import java.util.Optional;

/// The label, colour and icon of a status, such as an analysis outcome or a severity.
///
/// @param tone the CSS modifier for a badge or a status line
public record Badge(String label, String tone, String icon) {
  public static Badge of(Assessment.Outcome outcome) {
    return switch (outcome) {
      case NEEDS_LOOK -> new Badge("Needs review", "warn", "warning");
      case NOT_JUDGED -> new Badge("Could not be judged", "unknown", "question");
      case NOTHING_STANDS_OUT -> new Badge("Nothing stands out", "ok", "check");
    };
  }

  public static Badge of(Assessment assessment) {
    return of(assessment.outcome(), assessment.severity());
  }

  /// Returns the badge for an outcome. If the outcome needs review, the badge also shows the
  /// severity of the worst finding.
  public static Badge of(Assessment.Outcome outcome, Optional<Severity> severity) {
    if (outcome != Assessment.Outcome.NEEDS_LOOK || severity.isEmpty()) {
      return of(outcome);
    }
    Badge worst = of(severity.orElseThrow());
    return new Badge(
        "Needs review: " + worst.label.toLowerCase(Locale.ROOT), worst.tone, worst.icon);
  }

  public static Badge of(Severity severity) {
    return switch (severity) {
      case SEVERE -> new Badge("Severe", "severe", "warning");
      case MODERATE -> new Badge("Moderate", "warn", "warning");
      case MILD -> new Badge("Mild", "plain", "info");
    };
  }
}
