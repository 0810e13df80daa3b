package dev.millrace.console.live;

import dev.millrace.base.Clock;
import dev.millrace.client.Jobs;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.AnalysisOperations;
import dev.millrace.client.operation.AttentionOperations;
import dev.millrace.client.operation.WorkflowOperations;
import dev.millrace.client.operation.WorkflowOperations.Run;
import dev.millrace.client.operation.WorkflowOperations.RunFilter;
import dev.millrace.console.frame.JobFindings;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobSpread;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A snapshot of the jobs that a console user can see, for the pages that update themselves.
///
/// @param jobs unfinished jobs followed by finished ones, each newest first. At most [#MAX_JOBS]
/// @param runs the recorded workflow runs, newest first. A run is active between its steps too
/// @param inputs a description of each job's input files
/// @param analyses for each finished job, the state of the recording analysis that it produced, if
///   any. Each state is read only once
/// @param counts the counts of all jobs, including those that aren't listed
/// @param listedNanos when the jobs were last listed in full
public record JobList(
    List<JobProgress> jobs,
    List<Run> runs,
    Map<JobId, String> inputs,
    Map<JobId, Optional<AnalysisOperations.State>> analyses,
    JobCounts counts,
    long listedNanos) {
  public static final int MAX_JOBS = 100;

  /// The maximum time between full listings. As long as the number of jobs in each state stays the
  /// same, only the unfinished jobs are refreshed. Two changes can cancel each other out in those
  /// numbers, so a full listing is still needed periodically.
  private static final Duration MAX_LISTING_AGE = Duration.ofSeconds(20);

  static JobList read(Millrace millrace, Clock clock, Optional<JobList> previous) {
    Jobs source = millrace.jobs();
    long begunNanos = clock.nanoTime();
    JobCounts counts = source.count(Optional.empty());
    List<Run> runs = millrace.call(WorkflowOperations.LIST, RunFilter.RECORDED).runs();
    if (previous.isPresent()
        && previous.get().counts.equals(counts)
        && begunNanos - previous.get().listedNanos < MAX_LISTING_AGE.toNanos()) {
      JobList old = previous.get();
      List<JobProgress> jobs =
          old.jobs.stream().map(it -> ended(it) ? it : source.progress(it.job().id())).toList();
      return new JobList(
          prepareForDisplay(source, jobs),
          runs,
          old.inputs,
          analyses(millrace, jobs, previous),
          counts,
          old.listedNanos);
    }
    // List the unfinished jobs separately, because an old one may not be among the newest jobs.
    Map<JobId, JobProgress> newest = new LinkedHashMap<>();
    for (JobFilter filter : List.of(JobFilter.UNFINISHED, JobFilter.ALL)) {
      source
          .list(filter, Optional.empty(), MAX_JOBS)
          .entries()
          .forEach(it -> newest.put(it.job().id(), it));
    }
    List<JobProgress> jobs = prepareForDisplay(source, List.copyOf(newest.values()));
    Map<JobId, String> inputs =
        InputNames.of(source, jobs, previous.map(JobList::inputs).orElse(Map.of()));
    return new JobList(jobs, runs, inputs, analyses(millrace, jobs, previous), counts, begunNanos);
  }

  /// A list of these jobs and runs, read now and not kept for later updates.
  public static JobList of(
      Millrace millrace, List<JobProgress> jobs, List<Run> runs, JobCounts counts) {
    return new JobList(
        jobs,
        runs,
        InputNames.of(millrace.jobs(), jobs, Map.of()),
        analyses(millrace, jobs, Optional.empty()),
        counts,
        0);
  }

  /// Returns the recorded run of which a job is a step. Anyone can label a job with a run's id, but
  /// only the jobs of the run's owner are its steps.
  public Optional<Run> runOf(JobInfo job) {
    String owner = job.spec().owner().map(JobOwner::name).orElse(Caller.HOME.name());
    return job.spec()
        .program()
        .settings()
        .step()
        .flatMap(step ->
            runs.stream()
                .filter(run -> run.id().equals(step.run()) && run.owner().equals(owner))
                .findFirst());
  }

  private static Map<JobId, Optional<AnalysisOperations.State>> analyses(
      Millrace millrace, List<JobProgress> jobs, Optional<JobList> previous) {
    return jobs.stream()
        .map(JobProgress::job)
        .filter(job -> job.state().ended())
        .collect(
            Collectors.toMap(
                JobInfo::id,
                job ->
                    previous
                        .map(old -> old.analyses.get(job.id()))
                        .orElseGet(() ->
                            JobFindings.of(millrace, job)
                                .map(AttentionOperations.Finding::state))));
  }

  public boolean isEmpty() {
    return jobs.isEmpty() && runs.isEmpty();
  }

  public List<JobProgress> unfinished() {
    return jobs.stream().filter(it -> !ended(it)).toList();
  }

  private static List<JobProgress> prepareForDisplay(Jobs source, List<JobProgress> jobs) {
    return jobs.stream()
        .sorted(
            Comparator.comparing(JobList::ended).thenComparingLong(it -> -it.job().createdMillis()))
        .limit(MAX_JOBS)
        .map(it -> ended(it) || it.spread().isPresent() ? it : withRunningTaskCounts(source, it))
        .toList();
  }

  /// Adds the number of running tasks to a job's progress. On a standalone node, only the job's
  /// history has that number. Requesting a page beyond the end of the history returns its totals
  /// without any attempts.
  private static JobProgress withRunningTaskCounts(Jobs source, JobProgress progress) {
    var work = source.pieces(progress.job().id(), Integer.MAX_VALUE).nodes();
    return progress.with(new JobSpread(work, 0, Optional.empty(), Optional.empty()));
  }

  private static boolean ended(JobProgress progress) {
    return progress.job().state().ended();
  }

  /// Returns a digest that changes when a page would change.
  int digest() {
    var states = runs.stream().map(it -> it.id() + it.state() + it.cancelRequested()).toList();
    return List.of(jobs, states, counts.total()).hashCode();
  }
}
