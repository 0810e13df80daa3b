package dev.millrace.model;

import java.util.Optional;

/// Selects jobs for a list.
///
/// @param owner the id of an account, for its jobs alone
/// @param unfinished whether to select only jobs that have not ended
/// @param run selects the steps of this workflow run
public record JobFilter(Optional<String> owner, boolean unfinished, Optional<String> run) {
  public static final JobFilter ALL = new JobFilter(Optional.empty(), false);
  public static final JobFilter UNFINISHED = new JobFilter(Optional.empty(), true);

  /// A filter that doesn't depend on workflow runs.
  public JobFilter(Optional<String> owner, boolean unfinished) {
    this(owner, unfinished, Optional.empty());
  }

  /// Returns a copy that selects only the steps of one workflow run.
  public JobFilter withRun(String other) {
    return new JobFilter(owner, unfinished, Optional.of(other));
  }

  /// All jobs of an account, or all jobs when `owner` is absent.
  public static JobFilter ofOwner(Optional<String> owner) {
    return new JobFilter(owner, false);
  }

  public boolean matches(JobSpec spec, JobState state) {
    return (owner.isEmpty() || owner.equals(spec.owner().map(JobOwner::id)))
        && (run.isEmpty() || run.equals(spec.program().settings().step().map(Step::run)))
        && !(unfinished && state.ended());
  }
}
