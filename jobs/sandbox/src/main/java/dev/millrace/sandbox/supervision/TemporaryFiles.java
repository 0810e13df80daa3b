package dev.millrace.sandbox.supervision;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.files.ImageFiles;
import dev.millrace.sandbox.launcher.ProcessTree;
import dev.millrace.sandbox.os.Libc;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Measures the file systems to which a program in a bubblewrap sandbox can write. Thread-safe.
///
/// Many programs ignore a failed write, and a tmpfs doesn't record that it was full. The file
/// systems in memory are therefore larger than any limit, so that writes succeed, and a program is
/// stopped when it is found to be over its limit. One that exceeds the limit only between two
/// checks has lost nothing.
public final class TemporaryFiles implements AutoCloseable {
  public static final String SHARED_MEMORY = "/dev/shm";

  /// More than a program can write and delete again between two polls.
  private static final long HEADROOM_BYTES = ByteUnits.GIB;

  /// Empty files take kernel memory that polling can't see, so their number must be limited too.
  private static final long MIN_FILE_BYTES = 512;

  private final long bubblewrap;
  private final long scratchBytes;
  private final Optional<DiskScratch.Folder> onDisk;

  /// The folders in memory that haven't been opened yet.
  @GuardedBy("this")
  private List<String> unopened;

  /// A descriptor for each folder in memory. It keeps the file system measurable after the sandbox
  /// has ended.
  @GuardedBy("this")
  private final Map<String, Integer> descriptors = new HashMap<>();

  /// @param bubblewrap the id of the sandbox's outermost process
  /// @param inMemory the paths in the sandbox at which file systems in memory are mounted
  /// @param onDisk present if `/tmp` is on disk
  public TemporaryFiles(
      long bubblewrap,
      long scratchBytes,
      List<String> inMemory,
      Optional<DiskScratch.Folder> onDisk) {
    this.bubblewrap = bubblewrap;
    this.scratchBytes = scratchBytes;
    this.unopened = List.copyOf(inMemory);
    this.onDisk = onDisk;
  }

  /// Returns an instance that measures nothing, for a program without namespaces.
  public static TemporaryFiles none() {
    return new TemporaryFiles(0, Long.MAX_VALUE, List.of(), Optional.empty());
  }

  /// The size of a file system in memory. Its files count as memory, so that limit comes first.
  public static long capacityBytes(SandboxLimits limits) {
    return limits.memoryBytes() + HEADROOM_BYTES;
  }

  Optional<DiskScratch.Folder> onDisk() {
    return onDisk;
  }

  /// Opens the file systems, unless that has been done. Returns false if bubblewrap is still
  /// mounting them.
  synchronized boolean tryOpen() {
    if (unopened.isEmpty()) {
      return true;
    }
    for (long child : ProcessTree.children(bubblewrap)) {
      String root = "/proc/" + child + "/root";
      try {
        // The sandbox's own /proc appears only when bubblewrap has switched to the finished root.
        if (!device(root + "/proc").equals(device("/proc"))) {
          unopened.forEach(
              folder -> descriptors.put(folder, Libc.openPath(Path.of(root + folder))));
          descriptors.values().removeIf(descriptor -> descriptor < 0);
          unopened = List.of();
        }
      } catch (AccessDeniedException _) {
        // Root needs CAP_SYS_PTRACE. Without it, only the memory limit bounds the files.
        unopened = List.of();
      } catch (IOException _) {
        // bubblewrap is between two roots, or has ended.
      }
    }
    return unopened.isEmpty();
  }

  private static Object device(String path) throws IOException {
    return Files.getAttribute(Path.of(path), "unix:dev");
  }

  /// Whether `/tmp` holds more than the scratch limit, or any of the file systems has run out of
  /// space or inodes.
  synchronized boolean exceedsLimit() {
    var _ = tryOpen();
    for (Map.Entry<String, Integer> folder : descriptors.entrySet()) {
      Libc.Usage usage = Libc.usage(folder.getValue());
      long bytes = Math.max(usage.bytes(), usage.files() * MIN_FILE_BYTES);
      if (usage.full() || (folder.getKey().equals(ImageFiles.SCRATCH) && bytes > scratchBytes)) {
        return true;
      }
    }
    return onDisk.filter(folder -> folder.wasFull().getAsBoolean()).isPresent();
  }

  /// The size of the files in memory. Of an image's writable folders, only the largest counts,
  /// because overlays all report the one file system that holds their changes.
  synchronized long memoryBytes() {
    var _ = tryOpen();
    long temporaryBytes = 0;
    long imageBytes = 0;
    for (Map.Entry<String, Integer> folder : descriptors.entrySet()) {
      long bytes = Libc.usage(folder.getValue()).bytes();
      if (List.of(ImageFiles.SCRATCH, SHARED_MEMORY).contains(folder.getKey())) {
        temporaryBytes += bytes;
      } else {
        imageBytes = Math.max(imageBytes, bytes);
      }
    }
    return temporaryBytes + imageBytes;
  }

  /// Closes the descriptors, which frees the memory of a sandbox that has ended.
  @Override
  public synchronized void close() {
    descriptors.values().forEach(Libc::close);
    descriptors.clear();
    unopened = List.of();
  }
}
