package dev.millrace.sandbox.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The host folders that an administrator has made readable to sandboxed programs, except those
/// that run in a container image. They appear in the sandbox at the same paths as on the host.
public final class SharedFolders {
  public static final SharedFolders NONE = new SharedFolders(List.of(), List.of());

  /// A shared folder must neither contain nor be inside one of these. Some of them give access to
  /// the host's processes and services, and the sandbox uses the others for a job's own files.
  private static final List<Path> FORBIDDEN_FOLDERS =
      Stream.of("/proc", "/sys", "/dev", "/run", "/program", "/input", "/with", "/out", "/tmp/out")
          .map(Path::of)
          .toList();

  private static final Path ACCOUNTS = Path.of("/etc/passwd");

  /// Folders below the user's home where people commonly install tools, in addition to those on the
  /// node's `PATH`.
  private static final List<String> BELOW_HOME =
      List.of(
          "bin", ".local/bin", ".cargo/bin", "miniconda3/bin", "miniforge3/bin", "anaconda3/bin");

  private final List<Path> folders;
  private final List<Path> secretPaths;

  /// Creates the list of shared folders.
  ///
  /// @param secretPaths the paths that no program may see: the node's data directory, its disks and
  ///   its HTTPS key
  public SharedFolders(List<Path> folders, List<Path> secretPaths) {
    this.folders = folders.stream().map(Path::normalize).toList();
    this.secretPaths = List.copyOf(secretPaths);
  }

  public List<Path> folders() {
    return folders;
  }

  /// Returns the reason why one of the folders can't be shared, or empty if all can.
  ///
  /// @param root whether this process is root, so that programs run as a different user
  public Optional<String> problem(boolean root) {
    return folders.stream()
        .flatMap(
            folder -> problem(folder, root).map(why -> "folder " + folder + " " + why).stream())
        .findFirst();
  }

  private Optional<String> problem(Path folder, boolean root) {
    try {
      if (!Files.isDirectory(folder)) {
        return Optional.of("does not exist");
      }
      Path real = folder.toRealPath();
      // Refuse `/` and `/etc`, which contain `/etc/passwd`, and any folder that contains or is
      // inside one of `FORBIDDEN_FOLDERS`, before or after following links.
      if (ACCOUNTS.startsWith(real)
          || FORBIDDEN_FOLDERS.stream()
              .anyMatch(protectedPath ->
                  overlap(protectedPath, real) || overlap(protectedPath, folder))) {
        return Optional.of("belongs to the system");
      }
      for (Path protectedPath : secretPaths) {
        if (overlap(
            Files.exists(protectedPath) ? protectedPath.toRealPath() : protectedPath, real)) {
          return Optional.of("would expose Millrace's files in " + protectedPath);
        }
      }
      return root && !ExposedFiles.othersMayEnter(real)
          ? Optional.of("is not accessible to all users, and programs run as an unprivileged user")
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of("can't be read: " + e.getMessage());
    }
  }

  /// Returns a secret path that programs could read even if no folders were shared, because it lies
  /// inside a system folder such as `/usr`. Returns empty if there is none.
  public Optional<Path> exposedSecret() {
    return secretPaths.stream()
        .filter(protectedPath -> {
          try {
            return HostView.isVisible(protectedPath.toRealPath(), /* shared= */ List.of());
          } catch (IOException _) {
            return HostView.isVisible(protectedPath, /* shared= */ List.of());
          }
        })
        .findFirst();
  }

  private static boolean overlap(Path one, Path other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /// Returns the path of a tool that is installed on this machine but hidden from programs, for a
  /// hint to the user. If the tool is a visible link to a hidden file, that file is returned.
  ///
  /// @param tool a name, or an absolute path
  public Optional<Path> findHiddenTool(String tool) {
    try {
      Stream<Path> places =
          tool.contains("/")
              ? Stream.of(Path.of(tool).normalize())
              : toolFolders().map(folder -> folder.resolve(tool));
      for (Path place : places.filter(Path::isAbsolute).toList()) {
        if (Files.isRegularFile(place) && Files.isExecutable(place)) {
          Path real = place.toRealPath();
          if (!HostView.isVisible(place, folders)) {
            return Optional.of(place);
          }
          if (!HostView.isVisible(real, folders)) {
            return Optional.of(real);
          }
        }
      }
    } catch (IOException | InvalidPathException _) {
      // The result is only used for a hint, so the error can be ignored.
    }
    return Optional.empty();
  }

  private static Stream<Path> toolFolders() {
    String path =
        System.getenv().getOrDefault("PATH", "")
            + ":/usr/local/bin:/usr/bin:/snap/bin:/opt/conda/bin";
    Path home = Path.of(System.getProperty("user.home"));
    return Stream.concat(
        Stream.of(path.split(":", -1)).map(Path::of), BELOW_HOME.stream().map(home::resolve));
  }
}
