package dev.millrace.model;

import dev.millrace.base.SandboxLevel;

/// The isolation that the server has chosen for a job. A client can't choose it: the gateway checks
/// `trusted`, and the balancer replaces `level`.
///
/// @param level the weakest level at which a task of the job may run
/// @param trusted whether the home's owner or an administrator submitted the job directly, rather
///   than through a rule

public record JobSandbox(SandboxLevel level, boolean trusted) {
  /// The isolation of a job for which none was recorded.
  public static final JobSandbox STRICTEST = new JobSandbox(SandboxLevel.FULL, false);

  /// Whether a worker at this level may run the job's tasks. A command sees different paths with
  /// and without namespaces, and paths can end up in its output, so one job never mixes the two.
  public boolean permits(SandboxLevel worker, Program program) {
    return worker.isAtLeast(level)
        && (trusted || worker != SandboxLevel.NONE)
        && (program.isQuery() || worker.hasNamespaces() == level.hasNamespaces());
  }

  /// Whether a command gives the same result here as in the other sandbox.
  public boolean sharesResultsWith(JobSandbox other) {
    return switch (level) {
      case FULL, WATCHED -> other.level.hasNamespaces();
      case RESTRICTED -> equals(other);
      case NONE -> false;
    };
  }
}
