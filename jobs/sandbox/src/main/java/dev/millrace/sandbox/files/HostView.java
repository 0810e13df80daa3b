package dev.millrace.sandbox.files;

import dev.millrace.base.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The host files that sandboxed programs see, unless they run in a container image, as bubblewrap
/// options or as paths for Landlock. These are `/usr`, the related top-level folders such as `/bin`
/// and `/lib`, and the few files in `/etc` that the dynamic linker and a distribution's commands
/// need.
///
/// @param installed the files outside `/usr` that installed programs need
/// @param shared additional folders that an administrator has configured
public record HostView(List<String> options, InstalledFiles installed, List<Path> shared) {
  private static final List<String> TOP_LEVEL_SYSTEM_FOLDERS =
      List.of("bin", "sbin", "lib", "lib32", "lib64", "libx32");
  private static final List<String> ETC = List.of("ld.so.cache", "alternatives");

  public HostView {
    options = List.copyOf(options);
    shared = List.copyOf(shared);
  }

  public HostView withSharedFolders(List<Path> folders) {
    return new HostView(options, installed, folders);
  }

  /// Returns these files as a list of readable paths for Landlock. Symbolic links among the
  /// configuration files are left out, because a rule for a link would expose its target.
  public List<Path> readablePaths() {
    List<Path> paths = new ArrayList<>(shared);
    paths.add(Path.of("/usr"));
    TOP_LEVEL_SYSTEM_FOLDERS.forEach(name -> paths.add(Path.of("/", name)));
    ETC.forEach(name -> paths.add(Path.of("/etc", name)));
    Stream.concat(installed.exposedPaths().stream(), installed.startUpFiles().stream())
        .map(file -> Path.of(file.inside()))
        .filter(path -> !Files.isSymbolicLink(path))
        .forEach(paths::add);
    return paths;
  }

  /// Whether sandboxed programs can see this path. Links are not followed.
  public static boolean isVisible(Path path, List<Path> shared) {
    return Stream.of(
            Stream.of(Path.of("/usr")),
            TOP_LEVEL_SYSTEM_FOLDERS.stream().map(Path.of("/")::resolve),
            shared.stream())
        .flatMap(folders -> folders)
        .anyMatch(path::startsWith);
  }

  /// Returns the view of the machine whose files are below `root`.
  public static HostView of(Path root, Clock clock) throws IOException {
    List<String> options = new ArrayList<>();
    addReadOnlyBind(options, root, "usr");
    for (String name : TOP_LEVEL_SYSTEM_FOLDERS) {
      Path folder = root.resolve(name);
      if (Files.isSymbolicLink(folder)) {
        options.addAll(List.of("--symlink", Files.readSymbolicLink(folder).toString(), "/" + name));
      } else if (Files.isDirectory(folder)) {
        addReadOnlyBind(options, root, name);
      }
    }
    for (String name : ETC) {
      if (Files.exists(root.resolve("etc").resolve(name))) {
        addReadOnlyBind(options, root, "etc/" + name);
      }
    }
    return new HostView(options, new InstalledFiles(root, clock), List.of());
  }

  private static void addReadOnlyBind(List<String> options, Path root, String name) {
    options.addAll(List.of("--ro-bind", root.resolve(name).toString(), "/" + name));
  }
}
