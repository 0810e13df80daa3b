package dev.millrace.console.analyses;

import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.client.operation.AnalysisOperations.Analysis;
import dev.millrace.client.operation.CohortOperations.RecordingSummaries;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Url;
import dev.millrace.model.ObjectRef;
import java.util.Optional;

/// A row in the console's list of recordings (files of vital signs or ECG), with the state of the
/// recording's analysis.
///
/// @param file the recording's main file, or the result folder if the recording is stored elsewhere
/// @param analysis the newest analysis
/// @param ofRecording whether the user sees the result through permission to read the recording,
///   rather than the result folder
/// @param summary the summary of a finished analysis, if it can be read
/// @param note what has happened to the recording since the analysis, or an empty string
public record RecordingRow(
    ObjectRef file,
    Optional<Analysis> analysis,
    boolean ofRecording,
    Optional<RecordingSummary> summary,
    String note) {

  public enum State {
    UPLOADED,
    WAITING,
    RUNNING,
    DONE,
    FAILED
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

  /// Returns the key, encoded for use as a form value.
  public String field() {
    return Url.encode(file.key().value());
  }

  Optional<Analysis> finishedAnalysis() {
    return state() == State.DONE || state() == State.FAILED ? analysis : Optional.empty();
  }

  /// Returns this row with its summary. A failed job may have left no report, or an earlier
  /// analysis's report, so the summary is only used if its failure matches the job's.
  RecordingRow withSummaryFrom(RecordingSummaries all) {
    Optional<RecordingSummary> matching =
        finishedAnalysis()
            .map(one -> all.byResult().get(one.bucket() + "/" + one.path()))
            .filter(found -> found.failure().equals(analysis.flatMap(Analysis::failure)));
    return new RecordingRow(file, analysis, ofRecording, matching, note);
  }

  /// Returns the summary, or a substitute if the job failed without writing a report.
  Optional<RecordingSummary> outcome() {
    return summary.or(
        () -> analysis.flatMap(Analysis::failure).map(why -> Summaries.failed(fileName(), why)));
  }

  public String fileName() {
    return Folder.nameOf(file.key());
  }

  /// Returns the URL of the result, or else of the job, or else of the file.
  public String url() {
    return analysis
        .map(one ->
            summary.isPresent()
                ? new ResultFolder(one.bucket(), one.path(), ofRecording).url("/result")
                : ofRecording ? Folder.urlOf(file) : "/jobs/" + one.job())
        .orElseGet(() -> Folder.urlOf(file));
  }
}
