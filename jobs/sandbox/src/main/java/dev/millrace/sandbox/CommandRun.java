package dev.millrace.sandbox;

import java.util.Optional;

/// The options for starting one run of a user's shell command in the sandbox.
///
/// @param job the job's id, if this run may reuse the sandbox of an earlier run of the same job
/// @param wrapper what to do after the command exits, such as waiting for its background processes;
///   empty if the command's own script does that
public record CommandRun(Optional<String> job, Optional<CommandWrapper> wrapper) {
  /// Returns `request` with the wrapper's shell script around its command, for a sandbox that is
  /// used only once.
  public SandboxRequest wrapped(SandboxRequest request) {
    return wrapper.map(steps -> steps.wrap(request)).orElse(request);
  }
}
