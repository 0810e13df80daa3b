package dev.millrace.console.analyses;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.analysis.run.Analyses;
import dev.millrace.client.operation.AnalysisOperations.Analysis;
import dev.millrace.client.operation.AnalysisOperations.Input;
import dev.millrace.console.files.FileChanges;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Selection;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.VolunteerUse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Deletes analyses, and warns before deleting files that analyses depend on.
public final class AnalysisDeletions {
  /// The confirmation text that explains what deleting an analysis does.
  public static final String EFFECT =
      "The report, the charts and the cleaned data will be deleted. The recording is kept, and you can analyse it again.";

  /// Data that is about to be deleted, and the analyses that have read it.
  public record Dependents(Selection selection, List<ResultFolder> results) {
    /// Whether an analysis result is inside one of the selected folders, and so is deleted with it.
    public boolean includes(ResultFolder result) {
      return result.bucket().equals(selection.folder().bucket())
          && selection.folders().stream()
              .anyMatch(folder -> result.prefix().startsWith(folder.prefix()));
    }
  }

  private AnalysisDeletions() {}

  static void addTo(Routes routes) {
    routes.get("/analyses/{bucket}/delete-one", AnalysisDeletions::askForOne);
    routes.post("/analyses/{bucket}/delete-one", AnalysisDeletions::deleteOne);
    routes.post("/analyses/{bucket}/delete-dialog", AnalysisDeletions::askForSelected);
    routes.post("/analyses/{bucket}/delete", AnalysisDeletions::deleteSelected);
    routes.post("/analyses/{bucket}/delete-data", AnalysisDeletions::deleteData);
  }

  private static void askForOne(ConsoleRequest request) {
    String action = ResultFolder.of(request).url("/delete-one");
    request.confirm("Delete this analysis?", EFFECT, action, "Delete");
  }

  private static void deleteOne(ConsoleRequest request) {
    ResultFolder result = ResultFolder.of(request);
    new Analyses(request.millrace(), VolunteerUse.NONE)
        .delete(result.bucket(), result.path().value());
    request.done("Deleted the analysis", ListPages.defaultListUrl(result.bucket()));
  }

  private static void askForSelected(ConsoleRequest request) {
    request.dialog("analyses/delete", new Dependents(Selection.of(request), selected(request)));
  }

  private static void deleteSelected(ConsoleRequest request) {
    List<ResultFolder> results = selected(request);
    Analyses analyses = new Analyses(request.millrace(), VolunteerUse.NONE);
    results.forEach(result -> analyses.delete(result.bucket(), result.path().value()));
    request.done(
        results.size() == 1 ? "Deleted the analysis" : "Deleted " + results.size() + " analyses",
        Folder.of(request).analysesUrl(""));
  }

  /// Returns the newest analysis of each recording that is selected in the list.
  private static List<ResultFolder> selected(ConsoleRequest request) {
    Selection selection = Selection.of(request);
    Map<String, Analysis> analyses =
        RecordingList.newestByKey(request.millrace(), selection.folder());
    List<ResultFolder> results =
        selection.keys().stream()
            .flatMap(key -> Stream.ofNullable(analyses.get(key)))
            .map(ResultFolder::of)
            .distinct()
            .toList();
    if (results.isEmpty()) {
      throw invalid("Select a recording that has been analysed");
    }
    return results;
  }

  /// Handles the Delete button on a folder's page. Files that no analysis depends on are deleted
  /// without a warning.
  private static void deleteData(ConsoleRequest request) {
    Selection selection = Selection.of(request);
    Folder folder = selection.folder();
    List<ResultFolder> results =
        new Analyses(request.millrace(), VolunteerUse.NONE)
            .dependingOn(folder.bucket(), folder.prefix()).stream()
                .filter(
                    one -> one.inputs().stream().anyMatch(input -> isSelected(selection, input)))
                .map(ResultFolder::of)
                .toList();
    if (results.isEmpty()) {
      FileChanges.delete(request);
    } else {
      request.dialog("analyses/dependents", new Dependents(selection, results));
    }
  }

  private static boolean isSelected(Selection selection, Input input) {
    return input.bucket().equals(selection.folder().bucket())
        && (selection.files().contains(input.key())
            || selection.folders().stream()
                .anyMatch(folder -> input.key().value().startsWith(folder.prefix())));
  }
}
