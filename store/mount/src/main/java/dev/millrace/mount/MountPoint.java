package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.base.Waits;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// A folder on which Millrace mounts a FUSE file system.
public final class MountPoint {
  /// Identifies Millrace's mounts: the kernel lists their file system type as `fuse.millrace`.
  static final String SUBTYPE = "millrace";

  private static final Path MOUNT_TABLE = Path.of("/proc/self/mountinfo");

  /// Has an entry for each FUSE file system, until it is unmounted and no program uses it any more.
  private static final Path DEVICES = Path.of("/sys/class/bdi");

  /// The index of the mount point among the fields of a line in `/proc/self/mountinfo`. See
  /// `proc_pid_mountinfo(5)`.
  private static final int PATH_FIELD = 4;

  private static final int DEVICE_FIELD = 2;

  /// The largest read that FUSE sends.
  private static final int READ_AHEAD_KIB = 1024;

  /// A shell script that waits for its standard input to close, and then unmounts the folder `$1`.
  /// The unmount is lazy (`-z`, `-l`), so it works even if the folder is in use. The script ignores
  /// the signals that stop its parent.
  private static final String UNMOUNT_SCRIPT =
      "trap '' HUP INT TERM; read -r _; fusermount3 -uzq -- \"$1\" || umount -l -- \"$1\"";

  private final Path path;

  /// Creates a mount point for a folder, which need not exist yet.
  public MountPoint(Path folder) {
    this.path = real(folder.toAbsolutePath());
  }

  /// Resolves symbolic links, because the kernel lists mounts by their real paths. A dead mount
  /// (one whose process was killed) can't be accessed, so its parent is resolved instead.
  private static Path real(Path folder) {
    try {
      return folder.toRealPath();
    } catch (IOException e) {
      Path above = folder.getParent();
      return above == null ? folder : real(above).resolve(folder.getFileName()).normalize();
    }
  }

  public Path path() {
    return path;
  }

  /// Returns whether Millrace is mounted here, even if the mount is dead. Doesn't access the
  /// folder.
  public boolean mounted() {
    return device().isPresent();
  }

  /// Raises the kernel's read-ahead for this mount above the default 128 KiB. This works only for
  /// root.
  public void widenReadAhead() {
    device()
        .ifPresent(device -> {
          try {
            Files.writeString(DEVICES.resolve(device, "read_ahead_kb"), READ_AHEAD_KIB + "\n");
          } catch (IOException _) {
            // The only consequence is slower reading.
          }
        });
  }

  /// The device number of the mount, as `major:minor`.
  Optional<String> device() {
    // The mount table writes these characters as octal escapes.
    String escaped =
        path.toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    try {
      return Stream.of(new String(Files.readAllBytes(MOUNT_TABLE), UTF_8).split("\n", -1))
          .filter(line -> line.contains(" - fuse." + SUBTYPE + " "))
          .map(line -> line.split(" ", -1))
          .filter(fields -> fields[PATH_FIELD].equals(escaped))
          .map(fields -> fields[DEVICE_FIELD])
          .findFirst();
    } catch (IOException e) {
      return Optional.empty(); // not Linux
    }
  }

  /// Removes the mount of a process that was killed.
  public void removeDeadMount() {
    // A dead mount is still in the mount table, but can't be accessed, so `isDirectory` is false.
    if (mounted() && !Files.isDirectory(path)) {
      unmount(startGuard());
    }
  }

  /// Ensures that the mount point is an empty folder.
  ///
  /// @throws MillraceException PRECONDITION_FAILED, IO_ERROR
  void prepare() {
    removeDeadMount();
    if (mounted()) {
      throw unusableError("it is already mounted", "unmount it first with 'fusermount3 -u DIR'");
    }
    try (Stream<Path> inside = Files.list(Files.createDirectories(path))) {
      if (inside.findAny().isPresent()) {
        throw unusableError(
            "it contains files that the mount would hide", "specify an empty or new folder");
      }
    } catch (FileAlreadyExistsException e) {
      throw unusableError("it is not a folder", "specify an empty or new folder");
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Starts a *guard* process that unmounts the folder when the JVM exits. The guard waits on a
  /// pipe from the JVM, which the kernel closes even if the JVM is killed. libfuse's `auto_unmount`
  /// isn't used, because its helper process keeps all of the JVM's pipes and sockets open.
  Process startGuard() {
    try {
      return new ProcessBuilder(
              "/bin/sh", "-c", UNMOUNT_SCRIPT, "millrace-unmount", path.toString())
          .directory(Path.of("/").toFile())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Tells a guard process to unmount now, and waits for it.
  void unmount(Process guard) {
    try {
      guard.getOutputStream().close();
    } catch (IOException e) {
      throw failed(e);
    }
    Waits.uninterrupted(guard::waitFor);
  }

  private MillraceException unusableError(String why, String remedy) {
    return new MillraceException(ErrorCode.PRECONDITION_FAILED, this + ": " + why + ": " + remedy);
  }

  private MillraceException failed(IOException e) {
    return new MillraceException(
        ErrorCode.IO_ERROR, this + ": " + e + ": specify a folder that you may write to", e);
  }

  @Override
  public String toString() {
    return "folder " + Text.printable(path.toString());
  }
}
