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
record StartedProcess(RunningProgram running, RunFiles shown) implements AutoCloseable {
  /// Starts a process. Takes ownership of `shown`, even if the start fails.
  static StartedProcess of(
      Sandbox sandbox, Subprocess process, boolean unsandboxed, RunFiles shown) {
    try {
      var request =
          new SandboxRequest(
              process.command(),
              shown.environment(),
              files(process),
              Shell.sandboxLimits(process.limits()),
              unsandboxed,
              shown.folders(),
              Optional.empty());
      return new StartedProcess(sandbox.start(request), shown);
    } catch (RuntimeException | Error e) {
      shown.close();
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
    try (shown) {
      running.close();
    }
  }
}
