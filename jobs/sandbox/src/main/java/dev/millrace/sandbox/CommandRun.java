package dev.millrace.sandbox;

import java.util.Optional;

/// How one run of a user's command is started.
///
/// @param job if present, the run may get the sandbox of an earlier run of this job
/// @param wrapper the steps that follow the command, unless it has a script of its own for them
public record CommandRun(Optional<String> job, Optional<CommandWrapper> wrapper) {
  /// The request for a sandbox that is used only once.
  SandboxRequest wrapped(SandboxRequest request) {
    return wrapper.map(steps -> steps.around(request)).orElse(request);
  }
}
