package dev.millrace.sandbox;

import dev.millrace.base.Text;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The files of one run on a machine without namespaces: `program/` has the shipped files, and
/// `tmp/` is the scratch space. Landlock doesn't hide whether a path exists, so the folder's name
/// is random.
final class RunFolder {
  /// The suffix of the folder that holds all of these, next to the [ShownFiles].
  static final String PARENT = "-runs";

  private static final int NAME_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ShownFiles shown;
  private final Path path;
  private final List<Path> readable = new ArrayList<>();

  /// @param undo removes the folder. No process of the run may be left by then
  RunFolder(ShownFiles shown, SandboxRequest request, Undo undo) throws IOException {
    this.shown = shown;
    this.path = shown.sibling(PARENT).resolve(randomName());
    undo.add(() -> Folders.remove(path));
    createFolder(path.resolve("program"));
    readable.add(path);
    shown.handOver(Files.createDirectory(scratch()));
    shown.handOver(Files.createDirectory(scratch().resolve("out")));
    for (ReadOnlyFile file : request.files()) {
      Path source = shown.show(file.host(), file.folder());
      undo.add(() -> shown.release(source));
      readable.add(source);
      link(source, path.resolve(file.inside().substring(1)));
    }
    request.folders().forEach(folder -> readable.add(folder.host()));
  }

  static String randomName() {
    byte[] name = new byte[NAME_BYTES];
    RANDOM.nextBytes(name);
    return Text.hex(name);
  }

  Path path() {
    return path;
  }

  Path scratch() {
    return path.resolve("tmp");
  }

  /// The files and folders that belong to the run.
  List<Path> readable() {
    return readable;
  }

  /// Adds a file that the program can read.
  Path write(String name, byte[] content) throws IOException {
    Path file = Files.write(path.resolve(name), content);
    shown.open(file, "r--r-----");
    return file;
  }

  /// Hard links are preferred, because Python looks for modules beside the target of a symbolic
  /// link, and `find` doesn't follow one.
  private void link(Path source, Path target) throws IOException {
    createFolder(Objects.requireNonNull(target.getParent()));
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Path link = target.resolve(source.relativize(file));
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
          createFolder(link);
          continue;
        }
        try {
          Files.createLink(link, file);
        } catch (FileSystemException _) {
          Files.createSymbolicLink(link, file); // It has another owner or file system.
        }
      }
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      createFolder(Objects.requireNonNull(folder.getParent()));
      shown.open(Files.createDirectory(folder), "rwxr-x---");
    }
  }
}
