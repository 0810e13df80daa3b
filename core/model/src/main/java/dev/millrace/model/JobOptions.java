package dev.millrace.model;

import java.util.Optional;

/// Options that control how a job runs. They don't affect its result.
///
/// @param limits the resource limits for each task
/// @param unsandboxed whether a shell command may run without its sandbox
/// @param priority the job's priority relative to other jobs
/// @param volunteers whether volunteers (PCs outside the cluster that lend CPU time) may run the
///   job's tasks
/// @param sandbox set by the server. It is absent if the job uses no sandbox, or was accepted
///   before the upgrade to release 0.6 was finished
/// @param overwrite which existing files the job's outputs may replace. If it is absent, they may
///   replace any file
public record JobOptions(
    TaskLimits limits,
    boolean unsandboxed,
    Priority priority,
    VolunteerUse volunteers,
    Optional<JobSandbox> sandbox,
    Optional<Overwrite> overwrite) {
  public static final JobOptions USUAL = new JobOptions(TaskLimits.USUAL, false, Priority.NORMAL);

  /// The options of a job without volunteers.
  public JobOptions(TaskLimits limits, boolean unsandboxed, Priority priority) {
    this(
        limits,
        unsandboxed,
        priority,
        VolunteerUse.NONE,
        /* sandbox= */ Optional.empty(),
        /* overwrite= */ Optional.empty());
  }

  public JobOptions with(VolunteerUse other) {
    return new JobOptions(limits, unsandboxed, priority, other, sandbox, overwrite);
  }

  /// Returns a copy with another priority.
  public JobOptions with(Priority other) {
    return new JobOptions(limits, unsandboxed, other, volunteers, sandbox, overwrite);
  }

  /// Returns a copy with another sandbox.
  public JobOptions withSandbox(Optional<JobSandbox> other) {
    return new JobOptions(limits, unsandboxed, priority, volunteers, other, overwrite);
  }

  /// Returns a copy with another overwrite policy.
  public JobOptions with(Overwrite other) {
    return withOverwrite(Optional.of(other));
  }

  /// Returns a copy with another overwrite policy, or with none.
  public JobOptions withOverwrite(Optional<Overwrite> other) {
    return new JobOptions(limits, unsandboxed, priority, volunteers, sandbox, other);
  }

  /// Whether the job must not replace certain files.
  public boolean protectsFiles() {
    return overwrite.filter(Overwrite::enforced).isPresent();
  }

  /// The isolation that the job's processes need, unless the job is unsandboxed.
  public JobSandbox requiredSandbox() {
    return sandbox.orElse(JobSandbox.STRICTEST);
  }
}
