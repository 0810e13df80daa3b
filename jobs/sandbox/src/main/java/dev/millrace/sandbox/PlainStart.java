package dev.millrace.sandbox;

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
final class PlainStart {
  private final SandboxResources resources;
  private final Path shell;

  PlainStart(SandboxResources resources, Path shell) {
    this.resources = resources;
    this.shell = shell;
  }

  Attempt start(SandboxRequest request) {
    return resources.prepare((name, group, undo) -> start(request, name, group, undo));
  }

  private Attempt start(SandboxRequest request, String name, ControlGroup group, Undo undo)
      throws IOException {
    Path scratch = resources.ofAttempt(name, "");
    undo.add(() -> Folders.remove(scratch));
    Files.createDirectories(scratch.resolve("out"));
    for (ReadOnlyFile file : request.files()) {
      ShownFiles.check(file.host(), file.folder());
      Path link = scratch.resolve(file.inside().substring(1));
      Path above = link.getParent();
      if (above != null) {
        Files.createDirectories(above);
      }
      Files.createSymbolicLink(link, file.host());
    }
    List<String> command = new ArrayList<>();
    Optional<Path> setsid = resources.facts().tool("setsid");
    setsid.ifPresent(tool -> command.add(tool.toString()));
    RealPaths paths = new RealPaths(request, scratch, scratch, undo);
    command.addAll(paths.command());
    group.limit(request.limits());
    List<String> words = StartScript.plain(shell, group, command);
    Map<String, String> environment = paths.environment();
    resources.shown().ifPresent(shown -> PythonSite.relocate(environment, shown));
    Process process = resources.starter().start(words, environment, scratch);
    boolean ownSession = setsid.isPresent() && group.joins().isEmpty();
    Runnable killGroup = ownSession ? () -> killSession(process.pid()) : () -> {};
    return resources.watch(
        new Attempt.Parts(
            process, group, request.limits(), () -> true, killGroup, undo, Optional.empty()));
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
