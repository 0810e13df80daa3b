package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.files.PythonSite;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.os.Folders;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import dev.millrace.sandbox.supervision.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Starts programs without a sandbox, if the machine's owner allows this. A program runs as this
/// process's user, with a clean environment, in a scratch folder that is removed when it ends. It
/// has its own session, which is killed as a whole. Cgroups limit it if the machine has them.
final class UnsandboxedStarter {
  private final SandboxResources resources;
  private final Path shell;

  UnsandboxedStarter(SandboxResources resources, Path shell) {
    this.resources = resources;
    this.shell = shell;
  }

  SupervisedProcess start(SandboxRequest request) {
    return resources.prepare((name, cgroup, cleanup) -> start(request, name, cgroup, cleanup));
  }

  private SupervisedProcess start(
      SandboxRequest request, String name, Cgroup cgroup, CleanupSteps cleanup) throws IOException {
    Path scratch = resources.attemptFile(name, "");
    cleanup.add(() -> Folders.remove(scratch));
    Files.createDirectories(scratch.resolve("out"));
    // Nothing can be mounted, so link each file into the scratch folder under the path that it
    // would have in a sandbox. `RealPaths` then rewrites such paths in the command and environment.
    for (ReadOnlyFile file : request.files()) {
      ExposedFiles.requireFileIdentity(file.host(), file.folder());
      Path link = scratch.resolve(file.inside().substring(1));
      Path parent = link.getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      Files.createSymbolicLink(link, file.host());
    }
    List<String> command = new ArrayList<>();
    Optional<Path> setsid = resources.facts().tool("setsid");
    setsid.ifPresent(tool -> command.add(tool.toString()));
    RealPaths paths = new RealPaths(request, scratch, scratch, cleanup);
    command.addAll(paths.command());
    cgroup.limit(request.limits());
    List<String> words = StartScript.unsandboxedCommand(shell, cgroup, command);
    Map<String, String> environment = paths.environment();
    resources.exposedFiles().ifPresent(shown -> PythonSite.relocate(environment, shown));
    Process process = resources.starter().start(words, environment, scratch);
    boolean killBySession = setsid.isPresent() && cgroup.procsFiles().isEmpty();
    Runnable killGroup = killBySession ? () -> killSession(process.pid()) : () -> {};
    // `() -> true` is `programStarted`: the program always counts as having been executed.
    return resources.watch(
        new SupervisedProcess.Parts(
            process,
            cgroup,
            request.limits(),
            () -> true,
            killGroup,
            cleanup,
            TemporaryFiles.none()));
  }

  /// Kills the program's session when there are no cgroups. Processes that started their own
  /// session escape this.
  private void killSession(long leader) {
    try {
      List<String> kill =
          List.of(
              shell.toString(), "-c", "kill -s KILL -- \"-$1\" 2> /dev/null", "kill", "" + leader);
      resources.starter().start(kill, Map.of(), Path.of("/")).waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
