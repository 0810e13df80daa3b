package dev.millrace.sandbox;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes folders with the sandbox's own files.
public final class Folders {
  private static final Logger LOG = LoggerFactory.getLogger(Folders.class);

  private static final long SECTOR_BYTES = 512;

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

  /// Whether a folder that a program may be changing holds more than `limitBytes`. Every entry
  /// counts as at least one sector, which bounds the walk.
  static boolean exceeds(Path folder, long limitBytes) {
    long sumBytes = 0;
    Deque<Path> unlisted = new ArrayDeque<>(List.of(folder));
    while (!unlisted.isEmpty()) {
      // With the dot, opening fails instead of blocking if a named pipe has replaced the folder.
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(unlisted.pop().resolve("."))) {
        for (Path entry : entries) {
          BasicFileAttributes found =
              Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
          sumBytes += Math.max(SECTOR_BYTES, found.size());
          if (sumBytes > limitBytes) {
            return true;
          }
          if (found.isDirectory()) {
            unlisted.push(entry.normalize());
          }
        }
      } catch (IOException | DirectoryIteratorException _) {
        // The program has just changed this folder.
      }
    }
    return false;
  }

  private static boolean isFolder(Path path) {
    return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
  }

  /// A surviving process could have replaced the folder by a link, so it is checked again at
  /// `target`, where no program can write.
  private static void move(Path folder, Path target) throws IOException {
    try {
      Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (AccessDeniedException _) {
      makeWritable(folder);
      Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    }
    if (!isFolder(target)) {
      Files.delete(target);
      throw new NotDirectoryException(folder.toString());
    }
    makeWritable(target);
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
