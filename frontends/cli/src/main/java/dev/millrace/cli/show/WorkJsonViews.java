package dev.millrace.cli.show;

import dev.millrace.model.JobSpread;
import dev.millrace.model.NodeWork;
import dev.millrace.model.cluster.BalancerStatus;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskAttempt;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON that `--json` prints about where jobs run: nodes, tasks, attempts and balancers (job
/// schedulers).
public final class WorkJsonViews {
  private WorkJsonViews() {}

  /// Returns the fields that describe how a job is spread over a cluster's workers.
  static Map<String, @Nullable Object> spread(JobSpread spread) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("nodes", spread.nodes().stream().map(WorkJsonViews::work).toList());
    fields.put("slots", spread.slots());
    fields.put("locality", spread.locality().orElse(null));
    fields.put("waiting", spread.waiting().orElse(null));
    fields.put("restriction", spread.restriction().orElse(null));
    return fields;
  }

  /// What a job has used, and its running tasks. Unknown values are null.
  public static Map<String, @Nullable Object> resources(
      ResourceUsage usage, List<RunningTask> running) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("cpuMillis", usage.isKnown() ? usage.cpuMillis() : null);
    fields.put("peakMemoryBytes", usage.peakMemoryBytes() > 0 ? usage.peakMemoryBytes() : null);
    fields.put("runningTasks", running.stream().map(WorkJsonViews::task).toList());
    return fields;
  }

  private static Map<String, @Nullable Object> task(RunningTask task) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("task", task.task().toString());
    fields.put("attempt", task.attempt());
    fields.put("input", task.input());
    fields.put("node", task.node().toString());
    fields.put("elapsedMillis", task.elapsedMillis());
    fields.put("cpuMillis", task.load().map(RunningTask.Load::cpuMillis).orElse(null));
    fields.put("cpuPercent", task.load().map(RunningTask.Load::cpuPercent).orElse(null));
    fields.put("memoryBytes", task.memoryBytes().orElse(null));
    return fields;
  }

  /// The fields that `--pieces` adds to a job.
  public static Map<String, @Nullable Object> history(JobHistory history) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("attemptsTotal", history.totalAttempts());
    fields.put("attempts", history.attempts().stream().map(WorkJsonViews::attempt).toList());
    return fields;
  }

  private static Map<String, Object> work(NodeWork work) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", work.node().toString());
    fields.put("attempts", work.attempts());
    fields.put("running", work.running());
    fields.put("finished", work.finished());
    fields.put("inputBytes", work.inputBytes());
    fields.put("localBytes", work.localBytes());
    fields.put("busyMillis", work.busyMillis());
    return fields;
  }

  private static Map<String, @Nullable Object> attempt(TaskAttempt attempt) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("task", attempt.task().toString());
    fields.put("inputOffset", attempt.inputOffset());
    fields.put("inputBytes", attempt.inputBytes());
    fields.put("epoch", attempt.id().epoch());
    fields.put("node", attempt.node().toString());
    fields.put("slot", attempt.slot() == TaskAttempt.NO_SLOT ? null : attempt.slot());
    fields.put("local", attempt.local());
    fields.put("started", JsonViews.time(attempt.startedMillis()));
    fields.put("elapsedMillis", attempt.elapsedMillis());
    fields.put("cause", Printable.word(attempt.cause()));
    fields.put("outcome", Printable.word(attempt.outcome()));
    fields.put("detail", attempt.detail());
    return fields;
  }

  public static Map<String, @Nullable Object> balancers(BalancerStatus status) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("primary", status.primary().map(WorkJsonViews::balancer).orElse(null));
    fields.put("auxiliary", status.auxiliary().map(WorkJsonViews::balancer).orElse(null));
    fields.put("refusedCommands", status.refusedCommands());
    fields.put("refusedReports", status.refusedReports());
    return fields;
  }

  private static Map<String, Object> balancer(BalancerStatus.Post post) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", post.node().toString());
    fields.put("pid", post.pid());
    fields.put("epoch", post.epoch());
    fields.put("since", JsonViews.time(post.sinceMillis()));
    return fields;
  }
}
