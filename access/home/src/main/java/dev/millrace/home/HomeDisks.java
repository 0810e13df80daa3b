package dev.millrace.home;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The folders with a home's volumes: its own, the configured ones, and those that were added while
/// the node ran. The file `disks` lists every folder that was ever used, except the home's own,
/// with one path on each line.
public final class HomeDisks {
  private HomeDisks() {}

  /// All folders, the home's own first.
  public static List<Path> folders(Home home, List<Path> configured) {
    Set<Path> folders = new LinkedHashSet<>();
    folders.add(home.firstDisk());
    folders.addAll(configured);
    folders.addAll(remembered(home));
    return List.copyOf(folders);
  }

  /// Remembers a folder for the next start.
  public static void remember(Home home, Path folder) {
    List<Path> folders = new ArrayList<>(remembered(home));
    if (!folders.contains(folder)) {
      folders.add(folder);
      StringBuilder text = new StringBuilder();
      folders.forEach(line -> text.append(line).append('\n'));
      HomeFiles.writeAtomically(file(home), text.toString());
    }
  }

  /// The folders with the home's volumes, except its own.
  public static List<Path> remembered(Home home) {
    try {
      return Files.readAllLines(file(home)).stream()
          .filter(line -> !line.isBlank())
          .map(Path::of)
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw HomeFiles.failure("read", file(home), e);
    }
  }

  /// Checks a path from a person. It must be absolute and have no line breaks.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static Path checked(String path) {
    if (path.isBlank() || path.indexOf('\n') >= 0 || !Path.of(path).isAbsolute()) {
      throw new MillraceException(
          ErrorCode.INVALID_ARGUMENT,
          "disk '" + path + "': not an absolute path: write one that begins with /");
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
    return new MillraceException(
        ErrorCode.INVALID_ARGUMENT,
        "disk "
            + folder
            + ": not a folder in which this user can write, nor can one be made there: name another",
        cause);
  }

  private static Path file(Home home) {
    return home.folder().resolve("disks");
  }
}
