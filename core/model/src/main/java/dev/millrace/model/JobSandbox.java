package dev.millrace.model;

import dev.millrace.base.SandboxLevel;

/// The sandbox isolation that the server has chosen for a job. A client can't choose it: the
/// gateway checks `trusted`, and the balancer (job scheduler) replaces `level`.
///
/// From weakest to strongest, the levels are `NONE`, `RESTRICTED`, `WATCHED` and `FULL`. Only the
/// last two use Linux namespaces, which give a command the same file paths on every machine.
///
/// @param level the weakest level at which a task of the job may run
/// @param trusted whether the node's owner or an administrator submitted the job directly, rather
///   than through an automation rule. Only a trusted job may run without a sandbox

public record JobSandbox(SandboxLevel level, boolean trusted) {
  /// The isolation of a job for which none was recorded.
  public static final JobSandbox STRICTEST = new JobSandbox(SandboxLevel.FULL, false);

  /// Whether a worker whose sandbox has the level `worker` may run the job's tasks. A command sees
  /// different paths with and without Linux namespaces, and paths can end up in its output, so one
  /// job never mixes the two. SQL queries are exempt from that rule.
  public boolean permits(SandboxLevel worker, Program program) {
    return worker.isAtLeast(level)
        && (trusted || worker != SandboxLevel.NONE)
        && (program.isQuery() || worker.hasNamespaces() == level.hasNamespaces());
  }

  /// Whether a command gives the same result in this sandbox as in `other`, so that results can be
  /// reused. This holds if both use namespaces, or if both are identical `RESTRICTED` sandboxes.
  /// Results from outside a sandbox are never shared.
  public boolean sharesResultsWith(JobSandbox other) {
    return switch (level) {
      case FULL, WATCHED -> other.level.hasNamespaces();
      case RESTRICTED -> equals(other);
      case NONE -> false;
    };
  }
}
