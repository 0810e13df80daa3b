package dev.millrace.system.process;

import dev.millrace.base.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A file system in a file, whose power can be cut. Everything that was not synced is lost then.
/// Needs root.
public final class LoopDisk implements AutoCloseable {
  /// The file systems for tests. The power of one in memory can't be cut.
  public enum Kind {
    /// Without the space that is reserved for root.
    EXT4("mkfs.ext4 -q -F -m 0", "loop"),
    /// Without the space that XFS preallocates for growing files.
    XFS("mkfs.xfs -q -f", "loop,allocsize=64k"),
    TMPFS("", "");

    private final String make;
    private final String options;

    Kind(String make, String options) {
      this.make = make;
      this.options = options;
    }
  }

  private static final long FOR_THE_FILE_SYSTEM_BYTES = 8 << 20;
  private static final int SYNCS = 100;
  private static final int COMMAND_SECONDS = 60;

  private static final Set<LoopDisk> MOUNTED = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(LoopDisk::unmountAll));
  }

  private final Kind kind;
  private final @Nullable Path image;
  private final Path folder;
  private boolean frozen;

  private LoopDisk(Kind kind, @Nullable Path image, Path folder) {
    this.kind = kind;
    this.image = image;
    this.folder = folder;
  }

  public static LoopDisk make(Path work, Kind kind, String size) throws IOException {
    Path folder = Files.createDirectories(work.resolve(kind.name()));
    if (kind == Kind.TMPFS) {
      run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", folder.toString());
      return new LoopDisk(kind, null, folder).kept();
    }
    Path image = work.resolve(kind.name() + ".img");
    run("truncate", "-s", size, image.toString());
    List<String> command = new ArrayList<>(List.of(kind.make.split(" ", -1)));
    command.add(image.toString());
    run(command.toArray(String[]::new));
    LoopDisk disk = new LoopDisk(kind, image, folder);
    disk.mount();
    return disk;
  }

  /// Ensures that the file system is unmounted at the end of the process, whatever happens to the
  /// test.
  private LoopDisk kept() {
    MOUNTED.add(this);
    return this;
  }

  private static void unmountAll() {
    for (LoopDisk disk : List.copyOf(MOUNTED)) {
      try {
        disk.thaw();
        run("umount", "-l", disk.folder.toString());
      } catch (IOException e) {
        System.err.println(e.getMessage());
      }
    }
  }

  public Path folder() {
    return folder;
  }

  /// Lets every write hang, until [#thaw] or another change of this disk.
  public synchronized void freeze() throws IOException {
    Check.that(MOUNTED.contains(this), "%s is a folder of the machine's own disk", folder);
    run("fsfreeze", "--freeze", folder.toString());
    frozen = true;
  }

  public synchronized void thaw() throws IOException {
    if (frozen) {
      run("fsfreeze", "--unfreeze", folder.toString());
      frozen = false;
    }
  }

  /// Fills the disk and leaves `leftBytes` free.
  public void fill(long leftBytes) throws IOException {
    thaw();
    long free = Files.getFileStore(folder).getUsableSpace();
    long taken = free - Math.max(leftBytes, FOR_THE_FILE_SYSTEM_BYTES);
    if (taken > 0) {
      try {
        run("fallocate", "-l", Long.toString(taken), filler().toString());
      } catch (IOException e) {
        Files.deleteIfExists(filler());
        if (Files.getFileStore(folder).getUsableSpace() >= free) {
          throw e;
        }
        // A running node has taken space meanwhile, for example for its reserve.
        fill(leftBytes);
        return;
      }
    }
    if (leftBytes == 0) {
      takeTheRest();
    }
  }

  /// Fills the disk to the last byte, because file systems report no space while they still have a
  /// little.
  private void takeTheRest() throws IOException {
    byte[] block = new byte[4096];
    try (OutputStream out = Files.newOutputStream(rest())) {
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left")) {
        throw e;
      }
    }
  }

  /// Frees the space that [#fill] took, and waits until the file system has it. XFS frees in the
  /// background.
  public void free() throws IOException {
    thaw();
    long taken = sizeOf(filler()) + sizeOf(rest());
    long wanted = Files.getFileStore(folder).getUsableSpace() + taken - FOR_THE_FILE_SYSTEM_BYTES;
    Files.deleteIfExists(filler());
    Files.deleteIfExists(rest());
    for (int i = 0; i < SYNCS && Files.getFileStore(folder).getUsableSpace() < wanted; i++) {
      run("sync", "-f", folder.toString());
    }
  }

  private static long sizeOf(Path file) throws IOException {
    return Files.exists(file) ? Files.size(file) : 0;
  }

  private Path filler() {
    return folder.resolve("filler");
  }

  private Path rest() {
    return folder.resolve("filler-rest");
  }

  /// Keeps a part of an empty ext4 disk for root, as `mkfs.ext4` does by default.
  public void keepForRoot(int percent) throws IOException {
    unmount();
    run("tune2fs", "-m", Integer.toString(percent), String.valueOf(image));
    mount();
  }

  /// Cuts the power: data that is not yet on the disk is lost.
  public void cutPower() throws IOException {
    thaw();
    run("xfs_io", "-x", "-c", "shutdown", folder.toString());
  }

  /// Gives the image a second name, which stays after [#close].
  public void keepImage(Path name) throws IOException {
    Files.createLink(name, Objects.requireNonNull(image));
  }

  public void mount() throws IOException {
    detach();
    run("mount", "-o", kind.options, String.valueOf(image), folder.toString());
    kept();
  }

  /// A mount namespace that began while the disk was mounted has its own mount of it. A new mount
  /// would then get that file system, without power. Removing the mount point ends such mounts.
  private void detach() throws IOException {
    run(
        "sh",
        "-c",
        "while losetup -j \"$0\" | grep -q .; do rmdir \"$1\" && mkdir \"$1\"; sleep 0.1; done",
        String.valueOf(image),
        folder.toString());
  }

  public void remount(String options) throws IOException {
    run("mount", "-o", "remount," + options, folder.toString());
  }

  public void unmount() throws IOException {
    thaw();
    // A worker that was killed leaves the mounts of its steps behind.
    run("umount", "--recursive", folder.toString());
    MOUNTED.remove(this);
  }

  @Override
  public void close() throws IOException {
    if (MOUNTED.contains(this)) {
      unmount();
    }
    if (image != null) {
      Files.delete(image);
    }
  }

  public static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output =
          new String(
              process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", command) + ": " + output);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(String.join(" ", command) + ": interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
