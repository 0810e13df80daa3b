package dev.millrace.home;

import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The folders with a home's volumes: its own, the configured ones, and those that were added while
/// the node ran. The file `disks` lists every folder that was ever used, except the home's own,
/// with one path on each line. The file `disks.removed` lists those that were given up, so that the
/// settings do not bring them back as new disks.
public final class HomeDisks {
  private static final String KNOWN = "disks";
  private static final String REMOVED = "disks.removed";

  private HomeDisks() {}

  /// All folders, the home's own first.
  public static List<Path> folders(Home home, List<Path> configured) {
    List<Path> removed = read(home, REMOVED);
    Set<Path> folders = new LinkedHashSet<>();
    folders.add(home.firstDisk());
    configured.stream().filter(folder -> !removed.contains(folder)).forEach(folders::add);
    folders.addAll(remembered(home));
    return List.copyOf(folders);
  }

  /// Remembers a folder for the next start.
  public static void remember(Home home, Path folder) {
    if (!folder.equals(home.firstDisk())) {
      change(home, KNOWN, folders -> folders.add(folder));
      change(home, REMOVED, folders -> folders.remove(folder));
    }
  }

  /// Gives a folder up, until it is remembered again.
  public static void forget(Home home, Path folder) {
    change(home, REMOVED, folders -> folders.add(folder));
    change(home, KNOWN, folders -> folders.remove(folder));
  }

  /// The folders with the home's volumes, except its own.
  public static List<Path> remembered(Home home) {
    return read(home, KNOWN);
  }

  /// @param change returns whether it has changed the folders
  private static void change(Home home, String name, Predicate<Set<Path>> change) {
    Set<Path> folders = new LinkedHashSet<>(read(home, name));
    if (change.test(folders)) {
      StringBuilder text = new StringBuilder();
      folders.forEach(line -> text.append(line).append('\n'));
      HomeFiles.writeAtomically(home.folder().resolve(name), text.toString());
    }
  }

  private static List<Path> read(Home home, String name) {
    Path file = home.folder().resolve(name);
    try {
      return Files.readAllLines(file).stream()
          .filter(line -> !line.isBlank())
          .map(Path::of)
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw HomeFiles.failure("read", file, e);
    }
  }

  /// Checks a path from a person. It must be absolute and have no line breaks.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Path checked(String path) {
    if (path.isBlank() || path.indexOf('\n') >= 0 || !Path.of(path).isAbsolute()) {
      throw MillraceException.invalid(
          "disk '" + path + "': not an absolute path: use one that begins with /");
    }
    return Path.of(path).normalize();
  }

  /// The folder of a new disk, made where it is missing.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when this user can't write there
  public static Path made(String path) {
    Path folder = checked(path);
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw unusable(folder, e);
    }
    if (!Files.isWritable(folder)) {
      throw unusable(folder, null);
    }
    return folder;
  }

  private static MillraceException unusable(Path folder, @Nullable IOException cause) {
    return MillraceException.invalid(
        "disk %s: it is not a writable folder, and can't be created: choose another path"
            .formatted(folder),
        cause);
  }
}
