package dev.millrace.console.analyses;

import dev.millrace.analysis.cohort.Outdated;
import dev.millrace.analysis.cohort.ScriptChecks;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.cohort.Wording;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.Templates;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AttentionOperations.Finding;
import dev.millrace.client.operation.CohortOperations;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Names;
import dev.millrace.console.frame.Breadcrumb;
import dev.millrace.console.frame.Formats;
import dev.millrace.model.ObjectRef;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The page of one result.
///
/// @param exports the names of the files that the person may download
/// @param data the main file of the recording, if the person may read it
/// @param personIndex who is shown
/// @param summary of that person
/// @param finding absent for a result without a record
public record ResultView(
    ResultFolder folder,
    Report report,
    long analysedMillis,
    List<String> exports,
    Optional<ObjectRef> data,
    boolean mayDelete,
    int personIndex,
    PersonSummary summary,
    Optional<Finding> finding,
    Events events,
    List<EcgStrip> strips) {
  /// The folder of the recording, or else that of the result.
  public Folder place() {
    return data.map(file -> Folder.containing(file.bucket(), file.key().value()))
        .orElseGet(() -> Folder.containing(folder.bucket(), folder.path().value()));
  }

  public String fileName() {
    return data.map(file -> Folder.nameOf(file.key())).orElse(report.file());
  }

  /// The bucket, the folders, the file and the person.
  public String fullName(Formats formats) {
    return formats.name(
        place().bucket()
            + "/"
            + place().prefix()
            + fileName()
            + (summary.name().isEmpty() ? "" : ", " + summary.name()));
  }

  /// The period of the recording, with a full date. Without a calendar, it is the time of the
  /// analysis.
  public String period(Formats formats) {
    String length = summary.seconds().map(Wording::duration).orElse("");
    return Timeline.of(summary.from())
        .minute()
        .map(start -> "Recorded " + start + (length.isEmpty() ? "" : ", for " + length))
        .orElse(
            (length.isEmpty() ? "Analysed " : length + " without a date, analysed ")
                + formats.fullTime(analysedMillis));
  }

  public Assessment assessment() {
    return summary.assessment().orElseThrow();
  }

  public boolean outdated() {
    return Summaries.isOutdated(report)
        || assessment().obstacles().contains(ScriptChecks.STALE)
        || replaced();
  }

  /// Whether the recording has been replaced since.
  public boolean replaced() {
    return assessment().obstacles().contains(Outdated.REASON);
  }

  /// The name of its template, if the person still has one of that name.
  public Optional<String> template(Millrace millrace) {
    return Optional.of(report.template())
        .filter(name ->
            new Templates(millrace).list().stream().anyMatch(one -> one.name().equals(name)));
  }

  public Optional<Report.Person> person() {
    return report.persons().stream().skip(personIndex).findFirst();
  }

  /// The indexes of the persons, by their names.
  public List<Integer> personsByName() {
    return IntStream.range(0, report.persons().size())
        .boxed()
        .sorted(Comparator.comparing(i -> Names.sortKey(report.persons().get(i).name())))
        .toList();
  }

  /// The signs with the worst findings come first.
  public List<ChartGroup> groups() {
    return ChartGroup.of(
        report,
        person(),
        assessment().findings().stream().map(CohortOperations.Finding::sign).toList());
  }

  /// The strip of the worst finding, or all the others.
  public List<EcgStrip> strips(boolean ofFinding) {
    return strips.stream()
        .filter(strip -> strip.title().equals(EcgStrips.FINDING) == ofFinding)
        .toList();
  }

  /// Whether the rhythm comes before the charts. It does unless the worst finding is in one of
  /// them.
  public boolean rhythmFirst() {
    return assessment().severity().isEmpty()
        || assessment().findings().getFirst().sign().equals(Summaries.ECG);
  }

  public Timeline timeline() {
    return Timeline.of(report.start());
  }

  /// The time of a value, such as `at 03:14`.
  public String at(Report.Point point) {
    return new Wording(RecordingClock.of(report.start()), summary.seconds().orElse(0.0)).at(point);
  }

  public boolean has(String file) {
    return exports.contains(file);
  }

  /// This page.
  public String url() {
    return folder.url("/result", "person", report.persons().size() > 1 ? personIndex : "");
  }

  public List<Breadcrumb> crumbs(Formats formats) {
    return List.of(
        new Breadcrumb("Analyses", ListPages.home(folder.bucket())),
        new Breadcrumb(formats.name(place().name()), ListPages.url(place(), "")));
  }
}
