package dev.millrace.worker.step;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.Bind;
import dev.millrace.sandbox.files.ImageFiles;
import dev.millrace.worker.executable.Environments;
import dev.millrace.worker.executable.StepCall;
import dev.millrace.worker.executable.UnpackedImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Unpacks the image and the environments of one step, and keeps them on disk until it is closed.
/// Only the task's thread uses this class.
final class StepSoftware implements AutoCloseable {
  private final StepCall.Machine machine;
  private final TaskContext context;
  private final List<Environments.Hold> holds = new ArrayList<>();

  StepSoftware(StepCall.Machine machine, TaskContext context) {
    this.machine = machine;
    this.context = context;
  }

  /// Returns the step's image, or else the worker's system programs.
  UnpackedImage root(Optional<ObjectRef> image) {
    if (image.isEmpty()) {
      machine.sandbox().report().requireImageSupport("step");
      return UnpackedImage.ofSystem(machine.sandbox().sharedFolders());
    }
    return keep(machine.environments().hold(image.get(), context))
        .image()
        .orElseThrow(() ->
            MillraceException.invalid(
                "step: its environmentArchive is not a container image: list it in the step's environments instead"));
  }

  /// Returns a mount for each environment, with outer ones first.
  ///
  /// @throws MillraceException INVALID_ARGUMENT for an environment that can't be used here
  List<Bind> mounts(List<Step.Environment> environments) {
    List<Bind> mounts = new ArrayList<>();
    for (Step.Environment environment : environments) {
      Environments.Hold held =
          keep(machine.environments().holdInactive(environment.archive(), context));
      if (held.image().isPresent()) {
        throw refusal(
            environment, "it is a container image: name it in environmentArchive instead");
      }
      Path path = Path.of(environment.path());
      // An environment's links are untrusted, and bubblewrap would follow one in a mount point.
      mounts.reversed().stream()
          .filter(outer -> path.startsWith(outer.inside()))
          .findFirst()
          .ifPresent(outer -> {
            Path inOuter = Path.of("/").resolve(Path.of(outer.inside()).relativize(path));
            if (!new ImageFiles(outer.host()).resolveFolder(inOuter).equals(Optional.of(inOuter))) {
              throw refusal(
                  environment, "the environment around it has no such folder: choose another path");
            }
          });
      mounts.add(
          new Bind(held.folder(), environment.path(), /* folder= */ true, /* writable= */ false));
    }
    return mounts;
  }

  private Environments.Hold keep(Environments.Hold hold) {
    holds.add(hold);
    return hold;
  }

  private static MillraceException refusal(Step.Environment environment, String reason) {
    return MillraceException.invalid(
        "environment '" + Text.printable(environment.path()) + "': " + reason);
  }

  @Override
  public void close() {
    holds.forEach(Environments.Hold::close);
  }
}
