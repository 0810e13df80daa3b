package dev.millrace.cli.show;

import dev.millrace.model.JobSpread;
import dev.millrace.model.NodeWork;
import dev.millrace.model.cluster.BalancerStatus;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import java.util.List;

/// The JSON that `--json` prints about where jobs run: nodes, tasks, attempts and balancers (job
/// schedulers).
public final class WorkJsonViews {
  private WorkJsonViews() {}

  /// Returns the fields that describe how a job is spread over a cluster's workers.
  static JsonFields spread(JobSpread spread) {
    return new JsonFields()
        .with("nodes", spread.nodes().stream().map(WorkJsonViews::work).toList())
        .with("slots", spread.slots())
        .with("locality", spread.locality())
        .with("waiting", spread.waiting())
        .with("restriction", spread.restriction());
  }

  /// What a job has used, and its running tasks. Unknown values are null.
  public static JsonFields resources(ResourceUsage usage, List<RunningTask> running) {
    return new JsonFields()
        .with("cpuMillis", usage.isKnown() ? usage.cpuMillis() : null)
        .with("peakMemoryBytes", usage.peakMemoryBytes() > 0 ? usage.peakMemoryBytes() : null)
        .with("runningTasks", running.stream().map(WorkJsonViews::task).toList());
  }

  private static JsonFields task(RunningTask task) {
    return new JsonFields()
        .with("task", task.task().toString())
        .with("attempt", task.attempt())
        .with("input", task.input())
        .with("node", task.node().toString())
        .with("elapsedMillis", task.elapsedMillis())
        .with("cpuMillis", task.load().map(RunningTask.Load::cpuMillis))
        .with("cpuPercent", task.load().map(RunningTask.Load::cpuPercent))
        .with("memoryBytes", task.memoryBytes());
  }

  /// The fields that `--pieces` adds to a job.
  public static JsonFields history(JobHistory history) {
    return new JsonFields()
        .with("attemptsTotal", history.totalAttempts())
        .with("attempts", history.attempts().stream().map(WorkJsonViews::attempt).toList());
  }

  private static JsonFields work(NodeWork work) {
    return new JsonFields()
        .with("node", work.node().toString())
        .with("attempts", work.attempts())
        .with("running", work.running())
        .with("finished", work.finished())
        .with("inputBytes", work.inputBytes())
        .with("localBytes", work.localBytes())
        .with("busyMillis", work.busyMillis());
  }

  private static JsonFields attempt(TaskAttempt attempt) {
    return new JsonFields()
        .with("task", attempt.task().toString())
        .with("inputOffset", attempt.inputOffset())
        .with("inputBytes", attempt.inputBytes())
        .with("epoch", attempt.id().epoch())
        .with("node", attempt.node().toString())
        .with("slot", attempt.slot() == TaskAttempt.NO_SLOT ? null : attempt.slot())
        .with("local", attempt.local())
        .with("started", JsonViews.time(attempt.startedMillis()))
        .with("elapsedMillis", attempt.elapsedMillis())
        .with("cause", Printable.word(attempt.cause()))
        .with("outcome", Printable.word(attempt.outcome()))
        .with("detail", attempt.detail());
  }

  public static JsonFields balancers(BalancerStatus status) {
    return new JsonFields()
        .with("primary", status.primary().map(WorkJsonViews::balancer))
        .with("auxiliary", status.auxiliary().map(WorkJsonViews::balancer))
        .with("refusedCommands", status.refusedCommands())
        .with("refusedReports", status.refusedReports());
  }

  private static JsonFields balancer(BalancerStatus.Post post) {
    return new JsonFields()
        .with("node", post.node())
        .with("pid", post.pid())
        .with("epoch", post.epoch())
        .with("since", JsonViews.time(post.sinceMillis()));
  }
}
