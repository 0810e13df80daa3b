package dev.millrace.worker.executable;

import dev.millrace.program.Subprocess;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.worker.view.RunFiles;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/// A [Subprocess] in its sandbox, with the stored files that it sees.
record StartedProcess(RunningProgram running, RunFiles runFiles) implements AutoCloseable {
  /// Starts a process. Takes ownership of `runFiles`, even if the start fails.
  static StartedProcess start(
      Sandbox sandbox, Subprocess process, boolean unsandboxed, RunFiles runFiles) {
    try {
      var request =
          new SandboxRequest(
              process.command(),
              runFiles.environment(),
              files(process),
              Shell.sandboxLimits(process.limits()),
              unsandboxed,
              runFiles.folders(),
              Optional.empty());
      return new StartedProcess(sandbox.start(request), runFiles);
    } catch (RuntimeException | Error e) {
      runFiles.close();
      throw e;
    }
  }

  private static List<ReadOnlyFile> files(Subprocess process) {
    return process.files().entrySet().stream()
        .map(file ->
            new ReadOnlyFile(
                file.getValue(),
                ReadOnlyFile.FOLDER + file.getKey(),
                Files.isDirectory(file.getValue())))
        .toList();
  }

  @Override
  public void close() {
    try (runFiles) {
      running.close();
    }
  }
}
