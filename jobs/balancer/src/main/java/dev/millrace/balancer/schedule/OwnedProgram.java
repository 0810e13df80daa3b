package dev.millrace.balancer.schedule;

import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;

/// A program together with the account that runs it. The balancer learns how fast each program runs
/// (its costs), to size tasks and estimate durations. It does so separately for each account,
/// because otherwise a job's task sizes and estimate would reveal that someone else has run the
/// same program.
///
/// @param owner the account's id, or empty for a job submitted with the data directory's
///   administrator token
public record OwnedProgram(String owner, Program program) {
  public static OwnedProgram of(JobSpec spec) {
    return new OwnedProgram(spec.owner().map(JobOwner::id).orElse(""), spec.program());
  }

  /// Returns the key under which the learned costs are stored.
  String costName() {
    return owner + "/" + program.displayName();
  }
}
