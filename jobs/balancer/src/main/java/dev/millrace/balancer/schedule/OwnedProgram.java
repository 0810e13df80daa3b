package dev.millrace.balancer.schedule;

import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;

/// A program together with the account that runs it. Costs are learned separately for each account,
/// because otherwise a job's piece sizes and estimate would reveal that someone else has run the
/// same program.
///
/// @param owner the account's id, or empty for the home's administrator token
public record OwnedProgram(String owner, Program program) {
  public static OwnedProgram of(JobSpec spec) {
    return new OwnedProgram(spec.owner().map(JobOwner::id).orElse(""), spec.program());
  }

  /// The name under which its costs are kept.
  String costName() {
    return owner + "/" + program.displayName();
  }
}
