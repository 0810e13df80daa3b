package dev.millrace.sandbox;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes folders with the sandbox's own files.
public final class Folders {
  private static final Logger LOG = LoggerFactory.getLogger(Folders.class);

  private Folders() {}

  /// Removes a folder and everything in it. Links are removed, not followed. Files that can't be
  /// removed are logged.
  public static void remove(Path folder) {
    if (!isFolder(folder)) {
      return;
    }
    attempt(folder, () -> makeWritable(folder));
    // A program may have left folders so deep that their paths are longer than the system allows.
    // So each folder is moved up before it is emptied.
    Deque<Path> full = new ArrayDeque<>(List.of(folder));
    Deque<Path> empty = new ArrayDeque<>();
    long moved = 0;
    while (!full.isEmpty()) {
      Path next = full.pop();
      for (Path entry : entries(next)) {
        if (!isFolder(entry)) {
          attempt(entry, () -> Files.delete(entry));
          continue;
        }
        Path above = folder.resolve("moved-" + moved++);
        while (Files.exists(above, LinkOption.NOFOLLOW_LINKS)) {
          above = folder.resolve("moved-" + moved++);
        }
        Path target = above;
        if (attempt(entry, () -> move(entry, target))) {
          full.push(target);
        }
      }
      empty.push(next);
    }
    empty.forEach(each -> attempt(each, () -> Files.delete(each)));
  }

  /// The size of the files in a folder that a program may be changing. Links are not followed.
  static long sizeBytes(Path folder) {
    AtomicLong sum = new AtomicLong();
    attempt(
        folder,
        () ->
            Files.walkFileTree(
                folder,
                new SimpleFileVisitor<>() {
                  @Override
                  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sum.addAndGet(attributes.size());
                    return FileVisitResult.CONTINUE;
                  }

                  @Override
                  public FileVisitResult visitFileFailed(Path file, IOException e) {
                    return FileVisitResult.CONTINUE;
                  }
                }));
    return sum.get();
  }

  private static boolean isFolder(Path path) {
    return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
  }

  // Makes the folder writable first: only then can it be moved and emptied.
  private static void move(Path folder, Path target) throws IOException {
    makeWritable(folder);
    Files.move(folder, target);
  }

  private static void makeWritable(Path folder) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
  }

  private static List<Path> entries(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    } catch (IOException e) {
      return List.of(); // the removal of the folder will report what is wrong
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private static boolean attempt(Path path, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException e) {
      LOG.warn("event=sandbox-file-stays file={} reason=\"{}\"", path, e.getMessage());
      return false;
    }
  }
}
