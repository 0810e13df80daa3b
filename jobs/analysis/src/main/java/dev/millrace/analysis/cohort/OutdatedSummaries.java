package dev.millrace.analysis.cohort;

import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import java.util.List;
import java.util.stream.Stream;

/// Marks a summary as outdated when its recording has been replaced. The findings are kept, because
/// nobody may have seen them yet, but an outdated summary never says that nothing stands out.
public final class OutdatedSummaries {
  /// The text that is put first in an outdated summary's reasons and in its obstacles (the problems
  /// that prevent the recording from being judged).
  public static final String REASON = "Outdated: the recording has changed since this analysis";

  private OutdatedSummaries() {}

  public static RecordingSummary mark(RecordingSummary summary) {
    return new RecordingSummary(
        summary.file(),
        summary.failure(),
        summary.rowsIn(),
        summary.kept(),
        summary.warnings(),
        summary.persons().stream().map(OutdatedSummaries::mark).toList());
  }

  /// Prefixes a statement about the earlier recording with the notice that it is outdated.
  public static String withOutdatedNotice(String text) {
    return REASON + ". The earlier one: " + text;
  }

  /// Adds the notice to one person's summary, and raises its priority for review to at least that
  /// of a failed analysis.
  private static PersonSummary mark(PersonSummary person) {
    return new PersonSummary(
        person.name(),
        person.from(),
        person.to(),
        person.seconds(),
        person.coverage(),
        Math.max(person.priority(), ReviewAssessor.FAILURE),
        withReason(person.reasons()),
        person.signs(),
        person.assessment().map(OutdatedSummaries::mark));
  }

  private static Assessment mark(Assessment old) {
    boolean needsReview = old.outcome() == Assessment.Outcome.NEEDS_LOOK;
    return new Assessment(
        needsReview ? old.outcome() : Assessment.Outcome.NOT_JUDGED,
        needsReview ? withOutdatedNotice(old.headline()) : REASON,
        old.findings(),
        withReason(old.obstacles()),
        old.checked(),
        old.worstEpisode(),
        old.notChecked(),
        old.sparkline());
  }

  private static List<String> withReason(List<String> others) {
    return Stream.concat(Stream.of(REASON), others.stream()).toList();
  }
}
