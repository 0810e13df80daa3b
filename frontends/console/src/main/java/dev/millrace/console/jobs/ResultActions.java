package dev.millrace.console.jobs;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.Explanation;
import dev.millrace.client.Files;
import dev.millrace.client.operation.PreviewOperations.Arrival;
import dev.millrace.client.serve.ResultName;
import dev.millrace.client.serve.VersionResponse;
import dev.millrace.console.files.ChangePreview;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Listing;
import dev.millrace.console.files.Picker;
import dev.millrace.console.frame.Confirmation;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The actions that download a job's result, save it to Files, and delete it.
public final class ResultActions {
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
    Picker picker = Picker.ofFolder(request, explanation.inputFolder().map(Folder::parse));
    request.dialog(
        "jobs/save", new SaveDialog(request.exchange().path(), ResultName.of(explanation), picker));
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
    new Confirmation(
            "Delete " + request.formats().name(ResultName.of(explain(request))) + "?",
            "Its links stop working. Your input stays, and so does a copy that you saved to Files.",
            request.exchange().path(),
            "Delete the result")
        .showDialog(request);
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
