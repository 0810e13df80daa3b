package dev.millrace.cli.analysis;

import dev.millrace.analysis.cohort.CohortTable;
import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.analysis.run.StoredSource;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import dev.millrace.local.PathNames;
import dev.millrace.tables.Source;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Collects the summaries of the recordings that one `analyse` command has analysed, and writes
/// them to `cohort.csv`, a table that covers them all. Not thread-safe.
final class CohortOutput {
  private final Map<String, RecordingSummary> summaries = new HashMap<>();
  private final Map<String, String> failures = new HashMap<>();

  /// Each message that suggests another template, with the number of recordings it applies to.
  private final Map<String, Integer> proposals = new TreeMap<>();

  void add(String name, Report report) {
    FindingFormatter.templateSuggestion(report)
        .ifPresent(text ->
            proposals.merge(
                text + ": try --template " + report.proposedTemplate().orElseThrow(),
                1,
                Integer::sum));
    summaries.put(name, Summaries.of(report));
  }

  void addFailure(String name, String failure) {
    failures.put(name, failure);
  }

  /// Returns why a successfully analysed recording needs review or couldn't be judged, or empty if
  /// nothing needs attention. A recording may cover several patients, so this takes the first
  /// reason listed for the patient with the highest priority.
  Optional<String> attentionMessage(String name) {
    return Stream.ofNullable(summaries.get(name))
        .filter(summary -> summary.failure().isEmpty())
        .flatMap(summary -> summary.persons().stream())
        .max(Comparator.comparingDouble(PersonSummary::priority))
        .flatMap(person ->
            person.reasons().stream()
                .findFirst()
                .map(why ->
                    (needsReview(person) ? "needs a look: " : "could not be judged: ") + why));
  }

  /// Returns a line for each analysis template that may suit some of the recordings better than the
  /// one that was used.
  List<String> proposals() {
    return proposals.entrySet().stream()
        .map(one -> Printable.count(one.getValue(), "recording") + ": " + one.getKey())
        .toList();
  }

  private static boolean needsReview(PersonSummary person) {
    return person
        .assessment()
        .filter(one -> one.outcome() == Assessment.Outcome.NEEDS_LOOK)
        .isPresent();
  }

  void write(List<Recordings.Found> recordings, AnalysisFolder folder, Session session) {
    if (folder
        .find(CohortTable.FILE)
        .filter(file -> !CohortTable.isCohortTable(file))
        .isPresent()) {
      session.printNotice(
          "cohort.csv: it was not written because the folder already contains an unrelated file with this name: rename that file and try again");
      return;
    }
    CohortTable table = new CohortTable();
    for (Recordings.Found recording : recordings) {
      Source main = recording.files().getFirst();
      RecordingSummary summary =
          summaries.computeIfAbsent(
              recording.name(),
              name -> Summaries.failed(main.name(), failures.getOrDefault(name, "")));
      table.add(recording.name(), parentFolderName(main), main.name(), summary);
    }
    folder.put(CohortTable.FILE, table.toCsv());
  }

  private static String parentFolderName(Source file) {
    String path =
        file instanceof StoredSource stored
            ? stored.ref().bucket() + "/" + stored.ref().key()
            : PathNames.slashed(((LocalSource) file).path().toAbsolutePath());
    int end = path.lastIndexOf('/');
    return path.substring(path.lastIndexOf('/', end - 1) + 1, end);
  }
}
