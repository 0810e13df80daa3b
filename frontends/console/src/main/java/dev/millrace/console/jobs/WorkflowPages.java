package dev.millrace.console.jobs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Jobs;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.live.LiveData;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.NodeId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.model.task.TaskLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Serves the console page of a workflow run: a table of its steps, and the log of the selected
/// step. Each step is a job that an external workflow engine submitted under the run's name.
public final class WorkflowPages {
  private static final int MAX_STEPS = 5000;
  private static final int PAGE_STEPS = 50;

  /// A row of the steps table.
  ///
  /// @param machine the machine's name, or an empty string until the step has started
  /// @param memoryBytes the step's peak memory use, its current use while it is running, or 0 if
  ///   unknown
  public record StepRow(
      JobSummary summary, String machine, long elapsedMillis, long cpuMillis, long memoryBytes) {}

  /// The contents of the page.
  ///
  /// @param selected the step whose log is shown
  /// @param from the position of the first row among the run's steps
  public record View(
      WorkflowRun run, List<StepRow> rows, JobSummary selected, JobLogs.Logs logs, long from) {
    public String url(JobSummary step) {
      return Url.of(run.url(), "first", from, "step", step.job().id());
    }

    public Optional<String> next() {
      return Optional.of(from + PAGE_STEPS)
          .filter(it -> it < run.steps().size())
          .map(it -> Url.of(run.url(), "first", it));
    }

    /// Returns the URL for live updates. It includes the selected step, so that an update doesn't
    /// switch to another log while the user is reading.
    public String liveUrl() {
      return Url.of("/live" + url(selected), "shown", logs.shown());
    }
  }

  private WorkflowPages() {}

  public static void addTo(Routes routes, LiveData live) {
    routes.get("/jobs/workflow", request -> request.page("jobs/workflow", view(request, live)));
    routes.get(
        "/live/jobs/workflow", request -> request.fragment("jobs/steps", view(request, live)));
  }

  private static View view(ConsoleRequest request, LiveData live) {
    Jobs jobs = request.jobs();
    String name = request.query().required("run");
    List<JobSummary> steps =
        jobs.stream(JobFilter.ALL.withRun(name))
            .limit(MAX_STEPS + 1L)
            .map(it -> new JobSummary(it, Optional.empty()))
            .toList();
    if (steps.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_JOB, "The workflow run “" + Text.printable(name) + "” was not found");
    }
    var run = new WorkflowRun(name, steps, steps.size() <= MAX_STEPS);
    long from = Math.min(request.query().number("first").orElse(0L), steps.size() - 1);
    List<JobSummary> page = run.steps().stream().skip(from).limit(PAGE_STEPS).toList();
    Optional<JobId> requestedStepId = request.query().optional("step").map(JobId::parse);
    JobSummary selected =
        steps.stream()
            .filter(it -> requestedStepId.equals(Optional.of(it.job().id())))
            .findFirst()
            .orElse(page.getFirst());
    JobId id = selected.job().id();
    List<RunningTask> running =
        selected.ended()
            ? List.of()
            : jobs.running(id, new LogRequest(TaskLog.MAX_BYTES, Map.of()));
    Function<NodeId, String> names = live.names(request);
    return new View(
        run,
        page.stream().map(it -> row(jobs, it, names)).toList(),
        selected,
        JobLogs.read(request, id, running),
        from);
  }

  private static StepRow row(Jobs jobs, JobSummary step, Function<NodeId, String> names) {
    JobId id = step.job().id();
    if (!step.ended()) {
      return jobs.running(id, LogRequest.NONE).stream()
          .map(it ->
              new StepRow(
                  step,
                  names.apply(it.node()),
                  it.elapsedMillis(),
                  it.load().map(RunningTask.Load::cpuMillis).orElse(0L),
                  it.memoryBytes().orElse(0L)))
          .findFirst()
          .orElse(new StepRow(step, "", 0, 0, 0));
    }
    JobHistory history = jobs.pieces(id, 0);
    ResourceUsage usage = history.usage();
    Optional<TaskAttempt> last = history.attempts().reversed().stream().findFirst();
    return new StepRow(
        step,
        last.map(TaskAttempt::node).map(names).orElse(""),
        last.map(TaskAttempt::elapsedMillis).orElse(0L),
        usage.cpuMillis(),
        usage.peakMemoryBytes());
  }
}
