package dev.millrace.console.runs;

import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunState;
import dev.millrace.console.frame.Formats;
import dev.millrace.console.jobs.JobSummary;
import dev.millrace.console.live.JobList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A row of the job list: a single job, or a workflow run in place of all its steps.
public sealed interface JobRow {
  boolean active();

  long startedMillis();

  record OfJob(JobSummary summary) implements JobRow {
    @Override
    public boolean active() {
      return !summary.ended();
    }

    @Override
    public long startedMillis() {
      return summary.job().createdMillis();
    }
  }

  /// A workflow run.
  ///
  /// @param folder empty if only the run's steps are known
  record OfRun(
      String id,
      String name,
      String owner,
      RunBadge badge,
      String folder,
      boolean active,
      long startedMillis)
      implements JobRow {}

  /// Returns the active rows followed by the others, each newest first.
  static List<JobRow> of(JobList list) {
    List<JobRow> rows = new ArrayList<>();
    list.runs().stream()
        .sorted(Comparator.comparing(run -> run.state() != RunState.RUNNING))
        .limit(JobList.MAX_JOBS)
        .forEach(run -> rows.add(recorded(run)));
    Set<String> unrecorded = new HashSet<>();
    for (var job : list.jobs()) {
      var summary =
          new JobSummary(job, list.analyses().getOrDefault(job.job().id(), Optional.empty()));
      String run = summary.run().orElse("");
      if (list.runOf(job.job()).isPresent()) {
        continue;
      }
      if (run.isEmpty() || list.runs().stream().anyMatch(it -> it.id().equals(run))) {
        rows.add(new OfJob(summary));
      } else if (unrecorded.add(run)) {
        boolean active = !summary.ended();
        RunBadge badge = active ? RunBadge.RUNNING : RunBadge.UNKNOWN;
        rows.add(
            new OfRun(run, run, summary.owner(), badge, "", active, job.job().createdMillis()));
      }
    }
    rows.sort(
        Comparator.comparing(JobRow::active).thenComparingLong(JobRow::startedMillis).reversed());
    return rows;
  }

  private static OfRun recorded(Run run) {
    return new OfRun(
        run.id(),
        run.name(),
        run.owner(),
        RunBadge.of(run),
        run.folder().map(Object::toString).orElse(""),
        run.state() == RunState.RUNNING,
        run.startedMillis());
  }

  /// Counts the active rows, as in `2 active jobs and 1 active run`.
  static String describeActive(List<JobRow> rows, Formats formats) {
    long jobs = rows.stream().filter(it -> it.active() && it instanceof OfJob).count();
    long runs = rows.stream().filter(it -> it.active() && it instanceof OfRun).count();
    if (runs == 0) {
      return jobs == 0 ? "No active jobs" : formats.count(jobs, "active job");
    }
    return (jobs == 0 ? "" : formats.count(jobs, "active job") + " and ")
        + formats.count(runs, "active run");
  }
}
