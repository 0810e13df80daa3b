package dev.millrace.cli.jobs;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Log;
import dev.millrace.client.operation.WorkflowOperations.LogPosition;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunFilter;
import dev.millrace.client.operation.WorkflowOperations.RunState;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.Step;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  /// @param records from [#records]. The steps alone don't tell how a run ended
  static List<?> row(
      String run, List<JobProgress> steps, Map<String, Run> records, Session session) {
    List<JobInfo> jobs = steps.stream().map(JobProgress::job).toList();
    long ended = jobs.stream().filter(job -> job.state().ended()).count();
    Optional<Run> record = Optional.ofNullable(records.get(run));
    return List.of(
        run,
        record.map(WorkflowRuns::state).orElse(ended < jobs.size() ? "running" : "unknown"),
        ended + "/" + jobs.size(),
        "-",
        "-",
        session.time(record.map(Run::startedMillis).orElse(jobs.getLast().createdMillis())),
        "workflow: "
            + Printable.count(jobs.size(), "step")
            + record.map(it -> " of " + it.name()).orElse(""));
  }

  /// The recorded runs by their ids, or none if the request is refused.
  static Map<String, Run> records(Session session) {
    return Failures.emptyOn(
            Failures.USER_ERRORS, () -> session.call(WorkflowOperations.LIST, RunFilter.RECORDED))
        .stream()
        .flatMap(page -> page.runs().stream())
        .collect(Collectors.toMap(Run::id, run -> run));
  }

  /// Whether a word has the form that `millrace workflow` gives the ids of runs.
  static boolean isRunId(String word) {
    return word.matches("[\\w.-]*-\\d{8}-\\d{6}-\\p{XDigit}{4}");
  }

  static String state(Run run) {
    return run.state() == RunState.RUNNING && run.cancelRequested()
        ? "cancelling"
        : Printable.word(run.state());
  }

  /// Prints the output of a run's engine.
  ///
  /// @param follow whether to go on until the run has ended
  static void printLog(String run, boolean follow, Session session) {
    var all = new StringBuilder();
    for (long from = 0; ; ) {
      Log part = session.call(WorkflowOperations.READ_LOG, new LogPosition(run, Optional.of(from)));
      if (part.offset() > from) {
        session.printNotice("the older output has expired");
      }
      all.append(part.text());
      boolean last = part.complete() || (!follow && part.next() == from);
      // Hold back an unfinished line. Without `--follow`, JSON is one value at the end.
      int end = last ? all.length() : session.json() && !follow ? 0 : all.lastIndexOf("\n") + 1;
      if (!session.json()) {
        all.substring(0, end).lines().forEach(line -> session.line(logLine(line)));
      } else if (end > 0 || (last && !follow)) {
        session.printJson(Map.of("run", run, "log", all.substring(0, end)));
      }
      all.delete(0, end);
      session.flush();
      if (last) {
        return;
      }
      if (part.next() == from) {
        Waits.pause("logs", Duration.ofSeconds(1));
      }
      session.stop().check();
      from = part.next();
    }
  }

  /// Escapes a line of an engine's output, except for its tabs.
  static String logLine(String line) {
    return Stream.of(line.split("\t", -1)).map(Printable::of).collect(Collectors.joining("\t"));
  }

  /// Lists the steps of one run, oldest first.
  static void printSteps(String run, Session session) {
    List<JobProgress> steps = session.jobs().stream(JobFilter.ALL.withRun(run)).toList().reversed();
    if (steps.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_JOB,
          "run '%s': it has no steps among your jobs: see 'millrace runs'"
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
