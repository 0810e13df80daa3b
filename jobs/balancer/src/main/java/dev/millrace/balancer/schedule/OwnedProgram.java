package dev.millrace.balancer.schedule;

import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;

/// A program as one account runs it. Costs are learned for each account apart. Otherwise the pieces
/// and the estimate of a job would show that someone else has run the same program.
///
/// @param owner the id of the account; empty for the home's token
public record OwnedProgram(String owner, Program program) {
  public static OwnedProgram of(JobSpec spec) {
    return new OwnedProgram(spec.owner().map(JobOwner::id).orElse(""), spec.program());
  }

  /// The name under which its costs are kept.
  String costName() {
    return owner + "/" + program.displayName();
  }
}
