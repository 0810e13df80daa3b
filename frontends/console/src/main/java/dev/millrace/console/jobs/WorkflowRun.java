package dev.millrace.console.jobs;

import dev.millrace.console.frame.Url;
import dev.millrace.console.live.JobList;
import dev.millrace.model.JobState;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The steps of one workflow run. Only its engine knows whether more steps will follow, so a run
/// has no state of its own.
///
/// @param steps active steps first, then failed ones, then the rest, each newest first
/// @param complete false if the run may have further steps that weren't read
public record WorkflowRun(String name, List<JobSummary> steps, boolean complete) {
  public WorkflowRun {
    steps =
        steps.stream()
            .sorted(Comparator.comparing(JobSummary::ended).thenComparing(it -> !it.failed()))
            .toList();
  }

  /// Returns the run that a listed job belongs to, containing only the steps that are in the list.
  public static Optional<WorkflowRun> of(JobSummary job, JobList list) {
    return job.run()
        .map(name ->
            new WorkflowRun(
                name,
                list.jobs().stream()
                    .map(it -> new JobSummary(it, Optional.empty()))
                    .filter(it -> it.run().equals(Optional.of(name)))
                    .toList(),
                list.counts().total() <= list.jobs().size()));
  }

  /// Returns the rows of the job list. Of the steps in a workflow run, only the first listed one is
  /// kept, and its row represents the whole run. Every other job has its own row.
  public static List<JobSummary> rows(JobList list) {
    var seen = new HashSet<String>();
    return list.jobs().stream()
        .map(
            it -> new JobSummary(it, list.analyses().getOrDefault(it.job().id(), Optional.empty())))
        .filter(it -> it.run().map(seen::add).orElse(true))
        .toList();
  }

  public String url() {
    return url(name);
  }

  public static String url(String name) {
    return Url.of("/jobs/workflow", "run", name);
  }

  public boolean active() {
    return !steps.getFirst().ended();
  }

  /// The number of steps in each state, such as `2 active, 1 failed, 14 done`.
  public String counts() {
    return Stream.of("active", "failed", "cancelled", "done")
        .map(state -> steps.stream().filter(it -> stateOf(it).equals(state)).count() + " " + state)
        .filter(it -> !it.startsWith("0 "))
        .collect(Collectors.joining(", "));
  }

  private static String stateOf(JobSummary step) {
    if (!step.ended()) {
      return "active";
    }
    return step.failed()
        ? "failed"
        : step.job().state() == JobState.CANCELLED ? "cancelled" : "done";
  }
}
