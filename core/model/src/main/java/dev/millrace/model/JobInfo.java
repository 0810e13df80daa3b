package dev.millrace.model;

import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import dev.millrace.base.SandboxLevel;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The view of a job that callers receive. It omits the key that encrypts the job's output, and the
/// inputs, of which there may be 100,000.
///
/// @param spec the job's definition, without inputs
/// @param endedMillis 0 until the job has ended
/// @param output the published version, if the job SUCCEEDED and its result is a single object
/// @param failure a message of the form `what: why: what to do`, if the job FAILED or was CANCELLED
/// @param failures the first tasks that failed permanently
/// @param provenance how the result was produced, such as on which nodes. It is absent for a job
///   from an older release, which did not record it
/// @param files the published files, if the job SUCCEEDED and its result consists of files. A
///   workflow step that FAILED because of a write conflict has this too, with no files
/// @param errorInfo the code and details of `failure`; absent if the job ended before the store was
///   upgraded to data format 13
public record JobInfo(
    JobId id,
    JobSpec spec,
    JobState state,
    long createdMillis,
    long endedMillis,
    Optional<VersionId> output,
    Optional<String> failure,
    List<TaskFailure> failures,
    Optional<Provenance> provenance,
    Optional<JobFiles> files,
    Optional<ErrorInfo> errorInfo) {
  public JobInfo {
    spec = spec.withoutInputs();
    failures = List.copyOf(failures);
  }

  public static JobInfo of(Job job) {
    return new JobInfo(
        job.id(),
        job.spec(),
        job.state(),
        job.createdMillis(),
        job.endedMillis(),
        job.output(),
        job.failure(),
        job.failures(),
        job.provenance(),
        job.files(),
        job.errorInfo());
  }

  /// Returns a copy with the message of the job's failure, and those of its tasks, rewritten.
  public JobInfo withMessages(UnaryOperator<String> rewrite) {
    return new JobInfo(
        id,
        spec,
        state,
        createdMillis,
        endedMillis,
        output,
        failure.map(rewrite),
        failures.stream().map(task -> task.withMessage(rewrite.apply(task.message()))).toList(),
        provenance,
        files,
        errorInfo);
  }

  /// Why the job failed or was cancelled.
  public Optional<ErrorMessage> error() {
    return failure.map(text -> new ErrorMessage(text, errorInfo));
  }

  /// Whether the job has failed, and has kept its finished tasks for `retry --failed`.
  public boolean canRetryFailed() {
    return state == JobState.FAILED
        && errorInfo
            .flatMap(info -> info.detail(ErrorInfo.RETRY_FAILED))
            .equals(Optional.of("true"));
  }

  /// The size of the output that the job keeps for a retry. It is absent if the job keeps none.
  /// Cancelling the job discards that output.
  public Optional<Long> keptBytes() {
    return errorInfo.flatMap(info -> info.number(ErrorInfo.KEPT_BYTES));
  }

  /// Returns the job that originally computed the result, if this job reused a result instead of
  /// running.
  public Optional<JobId> reusedFrom() {
    return provenance.flatMap(Provenance::reusedFrom);
  }

  /// Returns the workflow step that this job runs, or empty for other jobs. A step is one command
  /// that an external workflow engine submitted.
  public Optional<Step> step() {
    return spec.program().settings().step();
  }

  /// Returns how the workflow step's command ended. It is present once the step's result has been
  /// committed. The job has then SUCCEEDED, whatever the command's exit status, or FAILED because
  /// of a write conflict.
  public Optional<StepResult> stepResult() {
    return files.flatMap(JobFiles::step);
  }

  /// The weakest sandbox level at which the job's tasks run. It is absent for a job that starts no
  /// processes, such as one whose result was reused.
  public Optional<SandboxLevel> sandboxLevel() {
    if (!spec.program().startsProcesses() || reusedFrom().isPresent()) {
      return Optional.empty();
    }
    JobOptions options = spec.options();
    return Optional.of(
        options.unsandboxed() ? SandboxLevel.NONE : options.requiredSandbox().level());
  }
}
