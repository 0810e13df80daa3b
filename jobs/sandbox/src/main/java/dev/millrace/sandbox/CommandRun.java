package dev.millrace.sandbox;

import java.util.Optional;

/// The options for starting one run of a user's command.
///
/// @param job if present, the run may reuse the sandbox of an earlier run of this job
/// @param wrapper the steps that follow the command, unless the command has its own script for them
public record CommandRun(Optional<String> job, Optional<CommandWrapper> wrapper) {
  /// The request for a sandbox that is used only once.
  SandboxRequest wrapped(SandboxRequest request) {
    return wrapper.map(steps -> steps.wrap(request)).orElse(request);
  }
}
