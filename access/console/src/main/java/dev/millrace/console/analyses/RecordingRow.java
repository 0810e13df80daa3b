package dev.millrace.console.analyses;

import dev.millrace.analysis.report.Report;
import dev.millrace.client.operation.AnalysisOperations.Analysis;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Formats;
import dev.millrace.console.frame.Url;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// A recording in the list.
///
/// @param file its main file. For data that lies elsewhere, the folder of its result
/// @param analysis the newest one
/// @param report of an analysis that has ended, if it can be read
/// @param note what has happened to the data since the analysis, or empty
public record RecordingRow(
    ObjectRef file, Optional<Analysis> analysis, Optional<Report> report, String note) {
  private static final int NAMED_PERSONS = 5;

  public enum State {
    UPLOADED("Not analysed", ""),
    WAITING("Waiting", "badge--live"),
    RUNNING("Running", "badge--live"),
    DONE("Done", "badge--ok"),
    FAILED("Failed", "badge--bad");

    private final String label;
    private final String style;

    State(String label, String style) {
      this.label = label;
      this.style = style;
    }

    public String label() {
      return label;
    }

    public String style() {
      return style;
    }
  }

  public State state() {
    if (analysis.isEmpty()) {
      return State.UPLOADED;
    }
    return switch (analysis.get().state()) {
      case WAITING -> State.WAITING;
      case RUNNING -> State.RUNNING;
      case DONE -> State.DONE;
      case FAILED -> State.FAILED;
    };
  }

  /// The key as the value of a field.
  public String field() {
    return Url.encode(file.key().value());
  }

  /// The patients or devices that a column names. They are known after the analysis.
  public List<String> persons() {
    return report.stream()
        .flatMap(one -> one.persons().stream())
        .map(Report.Person::name)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  public String fileName() {
    return Folder.nameOf(file.key());
  }

  /// The result, or else the job, or else the file.
  public String url() {
    return analysis
        .map(one -> report.isPresent() ? ResultFolder.of(one).url("/result") : "/jobs/" + one.job())
        .orElseGet(() -> Folder.urlOf(file));
  }

  public String summary(Formats formats) {
    if (report.filter(one -> !one.doubts().isEmpty()).isPresent()) {
      return "A question is open. " + note;
    }
    return analysis
            .flatMap(Analysis::failure)
            .or(() -> report.map(one -> counts(one, formats)))
            .map(text -> text + ". ")
            .orElse("")
        + note;
  }

  private String counts(Report report, Formats formats) {
    List<String> persons = persons().stream().map(formats::name).toList();
    String rows = formats.number(report.kept()) + " of " + formats.count(report.rowsIn(), "row");
    if (persons.isEmpty()) {
      return rows + " kept";
    }
    int named = Math.min(persons.size(), NAMED_PERSONS);
    String others = persons.size() > named ? " and " + (persons.size() - named) + " more" : "";
    return rows + " kept, of " + String.join(", ", persons.subList(0, named)) + others;
  }
}
