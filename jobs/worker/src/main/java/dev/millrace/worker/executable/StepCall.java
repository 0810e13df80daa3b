package dev.millrace.worker.executable;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobOptions;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.worker.scratch.EncryptedScratch;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// The [Call] for a workflow step, which is a command that runs in a container image as a job with
/// a single task. The scheduler also creates one, but only to plan the job.
///
/// @param image the stored container image
/// @param unenforcedLimits the resources whose limits this machine can't enforce
public record StepCall(
    Step step,
    Optional<ObjectRef> image,
    JobOptions options,
    Machine machine,
    List<String> unenforcedLimits)
    implements Call {
  /// The worker's components that are needed to run steps.
  ///
  /// @param scratch empty in a process that runs no steps
  public record Machine(
      Sandbox sandbox, Environments environments, Optional<EncryptedScratch> scratch) {}

  @Override
  public Combine combine() {
    return new Combine.Files();
  }

  @Override
  public boolean repeatable() {
    return false;
  }

  /// Always fails, because a step needs access to the store, which this method doesn't provide.
  /// Workers use a `StepRun` instead.
  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) {
    throw notOnClusterWorker();
  }

  public static MillraceException notOnClusterWorker() {
    return new MillraceException(
        ErrorCode.UNSUPPORTED, "step: only the workers of the cluster run steps: submit it there");
  }
}
