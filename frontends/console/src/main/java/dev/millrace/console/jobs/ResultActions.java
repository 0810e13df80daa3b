package dev.millrace.console.jobs;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.Explanation;
import dev.millrace.client.Files;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.PreviewOperations.Arrival;
import dev.millrace.client.serve.ResultName;
import dev.millrace.client.serve.VersionResponse;
import dev.millrace.console.files.ChangePreview;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Listing;
import dev.millrace.console.files.Picker;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobInfo;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.sql.Query;
import dev.millrace.sql.StoredName;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The actions that download a job's result, save it to Files, and delete it.
public final class ResultActions {
  private static final String RESULT_FOLDER = "query-results/";

  /// The dialog that saves a result.
  public record SaveDialog(String action, String name, Picker picker) {}

  private ResultActions() {}

  public static void addTo(Routes routes) {
    routes.get("/jobs/{id}/result", ResultActions::download);
    routes.get("/jobs/{id}/save", ResultActions::showSaveDialog);
    routes.post("/jobs/{id}/save", ResultActions::save);
    routes.get("/jobs/{id}/delete", ResultActions::askToDelete);
    routes.post("/jobs/{id}/delete", ResultActions::delete);
  }

  /// Downloads the result through the file API, because only such a read counts as a download and
  /// extends the result's retention.
  private static void download(ConsoleRequest request) {
    Explanation explanation = explain(request);
    new VersionResponse(request.exchange())
        .named(ResultName.of(explanation))
        .send(request.files(), JobResult.ref(explanation.job()));
  }

  private static void showSaveDialog(ConsoleRequest request) {
    Explanation explanation = explain(request);
    String name = ResultName.of(explanation);
    Optional<Query> query = Query.of(explanation.job().spec().program());
    Optional<Folder> proposed =
        explanation
            .inputFolder()
            .map(Folder::parse)
            .map(inputs -> query.map(it -> resultFolder(request, it, inputs, name)).orElse(inputs));
    request.dialog(
        "jobs/save",
        new SaveDialog(request.exchange().path(), name, Picker.ofFolder(request, proposed)));
  }

  /// Proposes a folder for a query's result that the query doesn't read, so that its next run won't
  /// take the result for data. That is a folder beside the inputs' folder, or further up. If the
  /// query reads everywhere that the user may write, the folder is within its inputs.
  ///
  /// @param inputs the deepest folder that contains all of the query's inputs
  private static Folder resultFolder(
      ConsoleRequest request, Query query, Folder inputs, String name) {
    Folder proposed = new Folder(inputs.bucket(), inputs.prefix() + RESULT_FOLDER);
    for (String prefix = inputs.prefix(); !prefix.isEmpty(); ) {
      prefix = KeyPaths.parent(prefix);
      var beside = new Folder(inputs.bucket(), prefix + RESULT_FOLDER);
      String label = StoredName.SCHEME + beside.path() + name;
      if (beside.allows(request.caller(), Right.WRITE) && !beside.equals(inputs)) {
        proposed = beside;
        if (query.text().fileNames().stream()
            .noneMatch(it -> !it.isInputsPlaceholder() && it.selects(label))) {
          break;
        }
      }
    }
    return proposed;
  }

  private static void save(ConsoleRequest request) {
    Files files = request.files();
    ObjectRef result = JobResult.ref(explain(request).job());
    Folder folder = Picker.target(request);
    String key =
        Listing.freePath(files, folder.bucket(), folder.child(request.form().required("name")));
    var arrival = new Arrival(new ObjectKey(key), Optional.of(result));
    var fields = Map.of("target", Url.encode(folder.path()), "name", request.form().text("name"));
    // If saving would destroy, lock or expose something, show a confirmation dialog instead. The
    // dialog repeats this request with `fields`.
    if (new ChangePreview(request)
        .respondIfUnconfirmed("Save", folder.bucket(), Stream.of(arrival), fields)) {
      return;
    }
    ObjectInfo saved = files.copy(result, folder.bucket(), new ObjectKey(key));
    request.done(
        "Saved as " + request.formats().name(Folder.nameOf(saved.key())),
        Folder.urlOf(saved.ref()));
  }

  private static void askToDelete(ConsoleRequest request) {
    request.confirm(
        "Delete " + request.formats().name(ResultName.of(explain(request))) + "?",
        "Its links stop working. Your input stays, and so does a copy that you saved to Files.",
        "Delete the result");
  }

  private static void delete(ConsoleRequest request) {
    JobInfo job = explain(request).job();
    if (!job.spec().outputBucket().equals(BucketName.RESULTS)) {
      throw invalid("result: it is one of your files: delete it under Files");
    }
    request.files().destroy(JobResult.ref(job));
    request.done("Deleted the result", JobPages.url(job.id()));
  }

  private static Explanation explain(ConsoleRequest request) {
    return request.jobs().explain(JobPages.id(request), 1);
  }
}
