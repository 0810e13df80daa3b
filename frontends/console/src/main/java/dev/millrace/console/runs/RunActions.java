package dev.millrace.console.runs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Cleaned;
import dev.millrace.client.operation.WorkflowOperations.Cleanup;
import dev.millrace.client.operation.WorkflowOperations.CleanupPlan;
import dev.millrace.client.operation.WorkflowOperations.CleanupScope;
import dev.millrace.client.operation.WorkflowOperations.RunId;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.Optional;

/// Cancels a run, and deletes its intermediate files after a preview.
public final class RunActions {
  /// What a cleanup would do.
  ///
  /// @param notice why the preview is shown again, or an empty string
  public record Preview(CleanupScope scope, CleanupPlan plan, String notice) {
    public String url(boolean allRuns) {
      return Url.of(RunActions.url(scope.id(), "cleanup"), "all", allRuns ? "on" : "");
    }

    public boolean possible() {
      return plan.files() > 0 && plan.refusal().isEmpty();
    }
  }

  private RunActions() {}

  static void addTo(Routes routes) {
    routes.get(
        "/runs/{id}/cancel",
        request ->
            request.confirm(
                "Stop this run?",
                "The engine and its active steps will be stopped. The files of finished steps are kept, so you can resume the run later.",
                url(request.path("id"), "cancel"),
                "Stop run"));
    routes.post(
        "/runs/{id}/cancel",
        request -> {
          var run = request.call(WorkflowOperations.CANCEL, new RunId(request.path("id")));
          request.done("Asked the run to stop", RunPages.url(run.id()));
        });
    routes.get(
        "/runs/{id}/space",
        request -> {
          var scope =
              new CleanupScope(request.path("id"), /* allRuns= */ false, /* estimate= */ true);
          request.fragment(
              "runs/space",
              new Preview(scope, request.call(WorkflowOperations.PLAN_CLEANUP, scope), ""));
        });
    routes.get(
        "/runs/{id}/cleanup", request -> request.dialog("runs/cleanup", preview(request, "")));
    routes.post("/runs/{id}/cleanup", RunActions::clean);
  }

  static String url(String id, String action) {
    return "/runs/" + Url.encode(id) + "/" + action;
  }

  private static CleanupScope scope(ConsoleRequest request) {
    return new CleanupScope(request.path("id"), request.query().checked("all"));
  }

  private static Preview preview(ConsoleRequest request, String notice) {
    CleanupScope scope = scope(request);
    return new Preview(scope, request.call(WorkflowOperations.PLAN_CLEANUP, scope), notice);
  }

  private static void clean(ConsoleRequest request) {
    CleanupScope scope = scope(request);
    long files = 0;
    long sizeBytes = 0;
    for (var token = Optional.of(request.form().required("token")); token.isPresent(); ) {
      var cleanup = new Cleanup(scope.id(), scope.allRuns(), token.get());
      Optional<Cleaned> batch =
          Failures.emptyOn(
              ErrorCode.INPUT_CHANGED, () -> request.call(WorkflowOperations.CLEAN, cleanup));
      if (batch.isEmpty()) {
        String deleted = files == 0 ? "nothing was deleted" : "only some of them were deleted";
        request.dialog(
            "runs/cleanup",
            preview(request, "The files have changed since the preview, so " + deleted + "."));
        return;
      }
      files += batch.get().files();
      sizeBytes += batch.get().sizeBytes();
      token = batch.get().next();
    }
    request.done(
        "Deleted %s (%s)"
            .formatted(request.formats().count(files, "file"), request.formats().size(sizeBytes)),
        RunPages.url(scope.id()));
  }
}
