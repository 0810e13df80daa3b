package dev.millrace.worker.executable;

import dev.millrace.base.Text;
import dev.millrace.model.image.ImageSettings;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.ImageFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A container image that has been unpacked on a worker, and is ready to run commands.
///
/// @param variables the image's `Env`, with Docker's default `PATH` if it sets none, and its user's
///   `HOME`. Names that a shell can't export are left out
/// @param shell the path of the image's `bash`, or else of its `sh`
public record UnpackedImage(
    ImageRoot root,
    Map<String, String> variables,
    List<String> entrypoint,
    List<String> command,
    String workingFolder,
    Optional<String> shell) {
  private static final String DEFAULT_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  static final String NO_PIPEFAIL =
      "the image has no bash, so a failure of any but the last command of a pipeline in this script goes unnoticed: use an image with bash, or pass the data through files";

  /// Stands in for the image of a step that has none, and so uses the worker's system programs.
  ///
  /// @param sharedFolders the software folders that the worker shares with every sandbox
  public static UnpackedImage ofSystem(List<Path> sharedFolders) {
    Map<String, String> variables = new HashMap<>(SandboxRequest.standardEnvironment());
    variables.put("PATH", DEFAULT_PATH);
    sharedFolders.forEach(
        folder -> variables.merge("PATH", ":" + folder + "/bin:" + folder, String::concat));
    return new UnpackedImage(
        ImageRoot.ofSystem(),
        Map.copyOf(variables),
        /* entrypoint= */ List.of(),
        /* command= */ List.of(),
        "/tmp",
        /* shell= */ Optional.empty());
  }

  /// Describes an unpacked image, finds its shell, and makes the image's user that of the sandbox.
  ///
  /// @param root the folder with the image's files, after [ImageFiles#prepare]
  static UnpackedImage of(Path root, ImageSettings settings, ImageUser user) throws IOException {
    var files = new ImageFiles(root);
    Map<String, String> variables = new HashMap<>(settings.variables());
    variables.keySet().removeIf(name -> !SandboxRequest.isVariableName(name));
    String path = variables.computeIfAbsent("PATH", _ -> DEFAULT_PATH);
    Optional<ImageFiles.Account> account = user.accountWithHome(files);
    if (account.isPresent()) {
      files.assignSandboxUser(account.get());
      variables.putIfAbsent("HOME", account.get().home());
    }
    List<Path> writable = user.writableFolders(files, Optional.ofNullable(variables.get("HOME")));
    // The sandbox hides the image's /etc/ld.so.preload, so the libraries in that file are listed in
    // LD_PRELOAD instead. Unlike the file, the variable affects only the image's own programs.
    for (String library : files.preloadedLibraries()) {
      variables.merge("LD_PRELOAD", library, (first, next) -> first + ":" + next);
    }
    Optional<String> shell =
        Stream.of("/bash", "/sh")
            .flatMap(name ->
                Stream.of((path + ":" + DEFAULT_PATH).split(":", -1))
                    .filter(folder -> folder.startsWith("/"))
                    .map(folder -> folder + name))
            .filter(files::hasProgram)
            .findFirst();
    return new UnpackedImage(
        new ImageRoot(root).withWritableFolders(writable),
        Map.copyOf(variables),
        settings.entrypoint(),
        settings.command(),
        settings.workingDirectory(),
        shell);
  }

  boolean hasBash() {
    return shell.filter(path -> path.endsWith("/bash")).isPresent();
  }

  /// Returns a note about the entry point, unless the image has none or the command calls it.
  Optional<String> skippedEntrypoint(String commandLine) {
    return entrypoint.isEmpty() || commandLine.contains(entrypoint.getFirst())
        ? Optional.empty()
        : Optional.of(
            "the image's entry point '%s' was not run: if it sets up the software, put it in front of the command"
                .formatted(Text.printable(String.join(" ", entrypoint))));
  }
}
