package dev.millrace.sandbox.os;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes and measures the sandbox's folders. It copes with whatever an untrusted program may have
/// put in them, such as links, named pipes and very deep trees.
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
    new Removal(folder).run();
  }

  /// Removes a tree of any depth and size in constant memory.
  ///
  /// A program may have left folders so deep that their paths are longer than the system allows.
  /// This class therefore never descends into a subfolder. Instead, it moves each subfolder that it
  /// finds directly under the top folder, as `moved-0`, `moved-1` and so on, and then empties those
  /// folders in that order.
  private static final class Removal {
    private static final String PREFIX = "moved-";
    private static final Pattern MOVED = Pattern.compile(PREFIX + "(0|[1-9]\\d{0,17})");

    private final Path top;

    /// The next unused number. The folders `moved-N` with a lower number are the queue.
    private long moved;

    Removal(Path top) {
      this.top = top;
    }

    void run() {
      clearFolder(top);
      for (long number = 0; number < moved; number++) {
        Path next = top.resolve(PREFIX + number);
        if (isFolder(next)) {
          attempt(next, () -> makeWritable(next));
          clearFolder(next);
          attempt(next, () -> Files.delete(next));
        }
      }
      attempt(top, () -> Files.delete(top));
    }

    /// Deletes the files in a folder, and moves its subfolders to the end of the queue. Subfolders
    /// of `top` that are already in the queue stay where they are.
    private void clearFolder(Path folder) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          if (!isFolder(entry)) {
            attempt(entry, () -> Files.delete(entry));
          } else if (!folder.equals(top) || !isQueued(entry)) {
            attempt(entry, () -> move(entry, nextQueuePath()));
          }
        }
      } catch (IOException | DirectoryIteratorException _) {
        // Deleting the folder will report what is wrong.
      }
    }

    /// Whether a top-level folder is already queued for [#run] to empty. The name alone doesn't
    /// show that, because the program may have created a `moved-N` with a number beyond the queue.
    private boolean isQueued(Path entry) {
      Matcher name = MOVED.matcher(String.valueOf(entry.getFileName()));
      return name.matches() && Long.parseLong(name.group(1)) < moved;
    }

    /// Returns a free path at the end of the queue. If the program has created a folder with the
    /// next name, its number is skipped, and that folder thereby joins the queue.
    private Path nextQueuePath() {
      Path place;
      do {
        place = top.resolve(PREFIX + moved++);
      } while (Files.exists(place, LinkOption.NOFOLLOW_LINKS));
      return place;
    }
  }

  /// Whether a folder that a program may be changing holds more than `limitBytes`. Every entry
  /// counts as at least one sector, which bounds the walk.
  public static boolean exceeds(Path folder, long limitBytes) {
    if (limitBytes < 0) {
      return true;
    }
    long sumBytes = 0;
    Deque<Path> unlisted = new ArrayDeque<>(List.of(folder));
    while (!unlisted.isEmpty()) {
      // Appending `.` makes the open fail, instead of blocking, if the program has replaced the
      // folder with a named pipe.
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

  /// Moves a folder to `target`. A process that the program left running could have just replaced
  /// the folder with a link, so it is checked again at `target`, where no program can write.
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
  }

  private static void makeWritable(Path folder) throws IOException {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
  }

  private interface Step {
    void run() throws IOException;
  }

  private static void attempt(Path path, Step step) {
    try {
      step.run();
    } catch (IOException e) {
      LOG.warn("event=sandbox-file-stays file={} reason=\"{}\"", path, e.getMessage());
    }
  }
}
