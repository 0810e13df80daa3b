package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.Step;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Shows workflow runs in `millrace jobs`. A run is one execution of a workflow. Each of its steps
/// is a separate job that carries the run's name.
final class WorkflowRuns {
  private WorkflowRuns() {}

  /// Groups jobs by their run, in the order of each group's first job. A job that belongs to no run
  /// is a group of its own.
  static List<List<JobProgress>> group(List<JobProgress> jobs) {
    Map<Object, List<JobProgress>> groups = new LinkedHashMap<>();
    for (JobProgress job : jobs) {
      Object key = runOf(job).isPresent() ? runOf(job).get() : job.job().id();
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(job);
    }
    return List.copyOf(groups.values());
  }

  static Optional<String> runOf(JobProgress job) {
    return job.job().step().map(Step::run).filter(run -> !run.isEmpty());
  }

  /// The row that stands for a whole run in the list of jobs.
  ///
  /// @param steps newest first
  static List<?> row(String run, List<JobProgress> steps, Session session) {
    List<JobInfo> jobs = steps.stream().map(JobProgress::job).toList();
    long ended = jobs.stream().filter(job -> job.state().ended()).count();
    long failed = jobs.stream().filter(WorkflowRuns::hasFailed).count();
    JobState state = JobState.SUCCEEDED;
    if (ended < jobs.size()) {
      state = JobState.RUNNING;
    } else if (failed > 0) {
      state = JobState.FAILED;
    } else if (jobs.stream().anyMatch(job -> job.state() == JobState.CANCELLED)) {
      state = JobState.CANCELLED;
    }
    return List.of(
        run,
        Printable.word(state),
        ended + "/" + jobs.size(),
        "-",
        "-",
        session.time(jobs.getLast().createdMillis()),
        "workflow: "
            + Printable.count(jobs.size(), "step")
            + (failed == 0 ? "" : ", " + failed + " failed"));
  }

  private static boolean hasFailed(JobInfo job) {
    return job.state() == JobState.FAILED
        || job.stepResult().filter(result -> result.exitStatus() != 0).isPresent();
  }

  /// Lists the steps of one run, oldest first.
  static void printSteps(String run, Session session) {
    List<JobProgress> steps = session.jobs().stream(JobFilter.ALL.withRun(run)).toList().reversed();
    if (steps.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_JOB,
          "run '%s': it has no steps: copy the name of a run from 'millrace jobs'"
              .formatted(Text.printable(run)));
    }
    session.list(
        steps.stream(),
        JsonViews::job,
        new Table("JOB", "STATE", "MACHINE", ">TIME", ">CPU TIME", ">MEMORY", "STEP").inBatches(),
        step -> stepRow(step, session));
  }

  private static List<?> stepRow(JobProgress step, Session session) {
    JobInfo job = step.job();
    JobHistory history = session.jobs().pieces(job.id(), 0);
    Optional<TaskAttempt> attempt = history.attempts().stream().reduce((_, last) -> last);
    Optional<RunningTask.Load> load =
        job.state().ended()
            ? Optional.empty()
            : session.jobs().running(job.id(), LogRequest.NONE).stream()
                .flatMap(task -> task.load().stream())
                .findFirst();
    long cpuMillis = load.map(RunningTask.Load::cpuMillis).orElse(history.usage().cpuMillis());
    long memoryBytes =
        load.map(RunningTask.Load::memoryBytes).orElse(history.usage().peakMemoryBytes());
    return List.of(
        job.id(),
        job.stepResult()
            .filter(result -> job.state() == JobState.SUCCEEDED && result.exitStatus() != 0)
            .map(result -> "exit " + result.exitStatus())
            .orElse(JobText.state(step)),
        attempt.map(one -> session.addMachineNames("node " + one.node().brief())).orElse("-"),
        attempt.map(one -> Printable.duration(one.elapsedMillis())).orElse("-"),
        cpuMillis == 0 ? "-" : Printable.duration(cpuMillis),
        memoryBytes == 0 ? "-" : ByteUnits.format(memoryBytes),
        job.step().map(Step::name).orElse(""));
  }
}
