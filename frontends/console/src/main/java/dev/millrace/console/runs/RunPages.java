package dev.millrace.console.runs;

import dev.millrace.base.Failures;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Log;
import dev.millrace.client.operation.WorkflowOperations.LogPosition;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunId;
import dev.millrace.client.operation.WorkflowOperations.RunState;
import dev.millrace.client.operation.WorkflowOperations.RunStep;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.jobs.JobLogs;
import dev.millrace.console.live.LiveData;
import java.util.List;
import java.util.Optional;

/// Serves the page of a workflow run, and the full list of its results.
public final class RunPages {
  /// The contents of a run's page.
  ///
  /// @param log the engine's last lines, if the caller may read them
  /// @param results absent while the run is active, when the page fetches them once instead of with
  ///   every update. Also absent if they can't be listed, in which case that request shows why
  /// @param continuation present for a run of a runner that has stopped early
  public record View(
      Run run,
      RunStepTable steps,
      Optional<Log> log,
      Optional<JobLogs.Logs> failedStepLog,
      Optional<RunResults> results,
      Optional<PipelinePages.Continuation> continuation) {
    public boolean running() {
      return run.state() == RunState.RUNNING;
    }

    /// Whether the engine stopped before it had finished.
    public boolean stoppedEarly() {
      return hasStoppedEarly(run);
    }

    /// Whether the page must ask for updates, because no job announces them.
    public boolean polls() {
      return running() || continuation.filter(PipelinePages.Continuation::isQueued).isPresent();
    }

    /// An interrupted run may still have active steps.
    public boolean mayCancel() {
      return run.mayControl() && (running() ? !run.cancelRequested() : steps.counts().active() > 0);
    }

    /// The URL for live updates, unless the run can no longer change.
    public Optional<String> liveUrl() {
      return polls() || run.state() == RunState.INTERRUPTED || steps.counts().active() > 0
          ? Optional.of("/live" + steps.url(steps.from()))
          : Optional.empty();
    }

    public String action(String name) {
      return RunActions.url(run.id(), name);
    }
  }

  private RunPages() {}

  public static void addTo(Routes routes, LiveData live) {
    routes.get("/jobs/workflow", request -> request.page("runs/run", view(request, live)));
    routes.get(
        "/live/jobs/workflow", request -> request.fragment("runs/state", view(request, live)));
    routes.get("/jobs/workflow-results", request -> request.page("runs/files", results(request)));
    routes.get(
        "/live/jobs/workflow-results",
        request -> request.fragment("runs/results", results(request)));
    RunActions.addTo(routes);
    PipelinePages.addTo(routes);
  }

  public static String url(String id) {
    return Url.of("/jobs/workflow", "run", id);
  }

  private static boolean hasStoppedEarly(Run run) {
    return List.of(RunState.FAILED, RunState.CANCELLED, RunState.INTERRUPTED).contains(run.state());
  }

  private static Run run(ConsoleRequest request) {
    return request.call(WorkflowOperations.GET, new RunId(request.query().required("run")));
  }

  private static RunResults results(ConsoleRequest request) {
    return RunResults.read(request, run(request), position(request));
  }

  private static int position(ConsoleRequest request) {
    return request.query().clamped("first", 0, Integer.MAX_VALUE / 2);
  }

  private static View view(ConsoleRequest request, LiveData live) {
    Run run = run(request);
    RunStepTable steps = RunStepTable.read(request, run, position(request), live.names(request));
    return new View(
        run,
        steps,
        run.details()
            .map(_ ->
                request.call(
                    WorkflowOperations.READ_LOG, new LogPosition(run.id(), Optional.empty()))),
        steps
            .page()
            .failedStep()
            .flatMap(RunStep::job)
            .map(job -> JobLogs.read(request, job, List.of())),
        run.folder().isPresent() && run.state() != RunState.RUNNING
            ? Failures.emptyOn(Failures.USER_ERRORS, () -> RunResults.read(request, run, 0))
            : Optional.empty(),
        run.submission().isPresent() && hasStoppedEarly(run)
            ? Optional.of(PipelinePages.Continuation.of(request, run))
            : Optional.empty());
  }
}
