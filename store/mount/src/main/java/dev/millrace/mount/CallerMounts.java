package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Finds the trees of an [InodeMount] that a process can see, from its mount table. A sandbox
/// mounts folders of one tree only, and its programs can't change its mounts.
final class CallerMounts {
  /// The index of the mounted folder among the fields of a line. See `proc_pid_mountinfo(5)`.
  private static final int ROOT_FIELD = 3;

  private CallerMounts() {}

  /// Returns the first name in the path of each folder that a thread has mounted from a Millrace
  /// file system. That name is empty for the file system's root. The list is empty if the thread's
  /// mount table can't be read, for example because the thread is exiting.
  ///
  /// @param thread the id in a FUSE request
  static List<String> topFolders(int thread) {
    try {
      return Files.readString(Path.of("/proc/" + thread + "/mountinfo"), ISO_8859_1)
          .lines()
          .filter(line -> line.contains(" - fuse." + MountPoint.SUBTYPE + " "))
          .map(line -> (line.split(" ", -1)[ROOT_FIELD] + "/").split("/", -1)[1])
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }
}
