package dev.millrace.console.analyses;

import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.cohort.OutdatedSummaries;
import dev.millrace.analysis.cohort.ScriptFindings;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.Templates;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AttentionOperations.Finding;
import dev.millrace.client.operation.CohortOperations;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.NaturalNameOrder;
import dev.millrace.console.frame.Breadcrumb;
import dev.millrace.console.frame.Formats;
import dev.millrace.model.ObjectRef;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The data for the console page that shows the analysis result of one recording (a file of vital
/// signs or ECG). A recording can cover several persons, and the page shows one at a time.
///
/// @param exports the names of the files that the user may download
/// @param data the recording's main file, if the user may read it
/// @param personIndex the index of the person who is shown
/// @param summary the summary for that person
/// @param finding whether the analysis still needs attention, and who marked it as seen; empty if
///   there is no such record that the user may read. The medical findings are in `assessment()`
/// @param events the events that the charts can jump to
/// @param strips ECG excerpts of a few seconds each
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
  /// Returns the folder of the recording or, if the user can't read the recording, the folder that
  /// contains the result.
  public Folder place() {
    return data.map(file -> Folder.containing(file.bucket(), file.key().value()))
        .orElseGet(() -> Folder.containing(folder.bucket(), folder.path().value()));
  }

  public String fileName() {
    return data.map(file -> Folder.nameOf(file.key())).orElse(report.file());
  }

  /// Returns the recording's bucket and path, followed by the person's name.
  public String fullName(Formats formats) {
    return formats.name(
        place().bucket()
            + "/"
            + place().prefix()
            + fileName()
            + (summary.name().isEmpty() ? "" : ", " + summary.name()));
  }

  /// Describes when the recording was made, with a full date. If the recording has no date, the
  /// time of the analysis is given instead.
  public String period(Formats formats) {
    String length = summary.seconds().map(FindingFormatter::duration).orElse("");
    return Timeline.of(summary.from())
        .formatStartToMinute()
        .map(start -> "Recorded " + start + (length.isEmpty() ? "" : ", for " + length))
        .orElse(
            (length.isEmpty() ? "Analysed " : length + " without a date, analysed ")
                + formats.fullTime(analysedMillis));
  }

  /// Returns the assessment of the person who is shown. Its *findings* are the abnormalities that
  /// the analysis detected, worst first. Its *obstacles* are the problems that make it unreliable.
  public Assessment assessment() {
    return summary.assessment().orElseThrow();
  }

  /// Returns whether the analysis should be repeated: the report comes from an earlier release and
  /// lacks statistics, the template's script or its environment has changed (`STALE`), or the
  /// recording has been replaced.
  public boolean outdated() {
    return Summaries.isOutdated(report)
        || assessment().obstacles().contains(ScriptFindings.STALE)
        || replaced();
  }

  /// Returns whether the recording has been replaced since it was analysed.
  public boolean replaced() {
    return assessment().obstacles().contains(OutdatedSummaries.REASON);
  }

  /// Returns the name of the analysis's template, if the user still has a template with that name.
  public Optional<String> template(Millrace millrace) {
    return Optional.of(report.template())
        .filter(name ->
            new Templates(millrace).list().stream().anyMatch(one -> one.name().equals(name)));
  }

  public Optional<Report.Person> person() {
    return report.persons().stream().skip(personIndex).findFirst();
  }

  /// Returns the indexes of the persons, sorted by name.
  public List<Integer> personsByName() {
    return IntStream.range(0, report.persons().size())
        .boxed()
        .sorted(Comparator.comparing(i -> NaturalNameOrder.sortKey(report.persons().get(i).name())))
        .toList();
  }

  /// Returns the chart groups, with the vital signs that have the worst findings first.
  public List<ChartGroup> groups() {
    return ChartGroup.of(
        report,
        person(),
        assessment().findings().stream().map(CohortOperations.Finding::sign).toList());
  }

  /// Returns the ECG strip for the worst finding if `ofFinding` is true, and all other strips if
  /// not.
  public List<EcgStrip> strips(boolean ofFinding) {
    return strips.stream()
        .filter(strip -> strip.title().equals(EcgStrips.FINDING_TITLE) == ofFinding)
        .toList();
  }

  /// Returns whether the page's section on heart rhythm comes before the charts. It does if there
  /// is no finding, or if the worst one concerns the ECG.
  public boolean rhythmFirst() {
    return assessment().severity().isEmpty()
        || assessment().findings().getFirst().sign().equals(Summaries.ECG);
  }

  public Timeline timeline() {
    return Timeline.of(report.start());
  }

  /// The time of a value, such as `at 03:14`.
  public String at(Report.Point point) {
    return new FindingFormatter(RecordingClock.of(report.start()), summary.seconds().orElse(0.0))
        .at(point);
  }

  /// Returns whether the result has a file with this name that the user may download.
  public boolean has(String file) {
    return exports.contains(file);
  }

  /// Returns the URL of this page.
  public String url() {
    return folder.url("/result", "person", report.persons().size() > 1 ? personIndex : "");
  }

  public List<Breadcrumb> crumbs(Formats formats) {
    return List.of(
        new Breadcrumb("Analyses", ListPages.defaultListUrl(folder.bucket())),
        new Breadcrumb(formats.name(place().name()), place().analysesUrl("")));
  }
}
