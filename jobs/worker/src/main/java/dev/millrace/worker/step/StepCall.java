package dev.millrace.worker.step;

import dev.millrace.base.BlockOutput;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobOptions;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.model.task.StepReport;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.worker.data.DataFile;
import dev.millrace.worker.data.TaskData;
import dev.millrace.worker.executable.ContainerRun;
import dev.millrace.worker.executable.Environments;
import dev.millrace.worker.executable.UnpackedImage;
import dev.millrace.worker.scratch.EncryptedScratch;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The call that runs a step's single task. The balancer also creates one, but only to plan the
/// job.
///
/// @param image the stored container image
public record StepCall(
    Step step,
    Optional<ObjectRef> image,
    JobOptions options,
    Machine machine,
    List<String> notLimited)
    implements Call {
  /// The worker's components that are needed to run steps.
  ///
  /// @param scratch empty in a process that runs no steps
  public record Machine(
      Sandbox sandbox, Environments environments, Optional<EncryptedScratch> scratch) {}

  /// Receives the bytes of a stream for the live log.
  public interface Log {
    void add(byte[] source, int offset, int length);
  }

  @Override
  public Combine combine() {
    return new Combine.Files();
  }

  @Override
  public boolean repeatable() {
    return false;
  }

  /// Fails, because a step needs the store. Workers call [#execute] instead.
  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) {
    throw notHere();
  }

  private static MillraceException notHere() {
    return new MillraceException(
        ErrorCode.UNSUPPORTED, "step: only the workers of the cluster run steps: submit it there");
  }

  /// Runs the command, and stores what it wrote. Every exit status is a result, not a failure.
  ///
  /// @throws MillraceException CANCELLED, and the failures of the store and the disk
  public StepReport execute(TaskData data, StepWriter writer, Log stdoutLog, TaskContext context) {
    if (machine.scratch().isEmpty()) {
      throw notHere();
    }
    StepWriter.Version stdout = writer.beginStream("stdout");
    StepWriter.Version stderr = writer.beginStream("stderr");
    var container =
        new ContainerRun(
            machine.sandbox(),
            options,
            context,
            logged(stdout, stdoutLog),
            logged(stderr, context::log));
    try (var snapshot = new Snapshot(data::listBound, file -> open(data, file));
        Environments.Hold held =
            machine.environments().hold(image.orElseThrow(StepCall::noImage), context);
        var folders =
            new StepFolders(
                step,
                snapshot,
                writer,
                machine.sandbox(),
                machine.scratch().orElseThrow(),
                options.limits().scratchBytes())) {
      context.whenCancelled(_ -> snapshot.cancel());
      UnpackedImage unpacked = held.image().orElseThrow(StepCall::noImage);
      ImageRoot root;
      try {
        root = folders.mountIn(unpacked.root(), workingFolder(unpacked), context::check);
      } catch (MillraceException e) {
        int status = container.refuse(e);
        return new StepReport(
            status,
            Optional.empty(),
            stderr.asStream(),
            List.of(),
            List.of(),
            List.of(),
            List.of());
      }
      Optional<StoredFile> stdin = step.stdin().map(file -> open(data, file));
      int status = container.run(root, command(unpacked), variables(unpacked), stdin);
      Changes changes = folders.changes();
      return new StepReport(
          status,
          stdout.asStream(),
          stderr.asStream(),
          folders.explained(() -> writer.store(changes.fresh())),
          changes.copied(),
          changes.removed(),
          snapshot.opened());
    }
  }

  private static StoredFile open(TaskData data, ObjectRef file) {
    return new DataFile(data, data.shipped(file));
  }

  private static MillraceException noImage() {
    return MillraceException.invalid(
        "step: it needs a container image: add one with 'millrace environments add'");
  }

  private String workingFolder(UnpackedImage unpacked) {
    return step.workingDirectory().isEmpty()
        ? Path.of("/").resolve(unpacked.workingFolder()).normalize().toString()
        : step.workingDirectory();
  }

  /// As in Docker, replacing the entry point also drops the image's default arguments.
  private List<String> command(UnpackedImage unpacked) {
    List<String> words = new ArrayList<>(step.entrypoint().orElse(unpacked.entrypoint()));
    boolean usesDefaults = step.arguments().isEmpty() && step.entrypoint().isEmpty();
    words.addAll(usesDefaults ? unpacked.command() : step.arguments());
    return words;
  }

  private Map<String, String> variables(UnpackedImage unpacked) {
    Map<String, String> variables =
        new HashMap<>(Map.of("HOME", MountPoints.TMP, "HOSTNAME", "sandbox"));
    variables.putAll(unpacked.variables());
    variables.putAll(step.variables());
    return variables;
  }

  /// Writes a stream to both its stored file and the live log. Both get the same bytes, so a client
  /// that follows the log can continue in the stored file.
  private static OutputStream logged(StepWriter.Version stream, Log log) {
    return new BlockOutput() {
      @Override
      public void write(byte[] source, int offset, int length) {
        log.add(source, offset, length);
        stream.write(source, offset, length);
      }
    };
  }
}
