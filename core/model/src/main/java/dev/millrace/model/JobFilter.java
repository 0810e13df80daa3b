package dev.millrace.model;

import java.util.Optional;

/// Selects jobs for a list.
///
/// @param owner the id of an account, for its jobs alone
/// @param unfinished whether to select only jobs that have not ended
public record JobFilter(Optional<String> owner, boolean unfinished) {
  public static final JobFilter ALL = new JobFilter(Optional.empty(), false);
  public static final JobFilter UNFINISHED = new JobFilter(Optional.empty(), true);

  /// All jobs of an account, or all jobs when `owner` is absent.
  public static JobFilter ofOwner(Optional<String> owner) {
    return new JobFilter(owner, false);
  }

  public boolean matches(JobSpec spec, JobState state) {
    return (owner.isEmpty() || owner.equals(spec.owner().map(JobOwner::id)))
        && !(unfinished && state.ended());
  }
}
