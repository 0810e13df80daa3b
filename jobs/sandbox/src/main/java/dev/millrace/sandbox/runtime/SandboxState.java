package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.cgroup.KernelFiles;
import dev.millrace.sandbox.os.Libc;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// A snapshot, taken from outside, of everything that a program can change in its sandbox. A
/// sandbox is reused for another program only while this equals its initial state.
///
/// @param files the mode and attributes of each file that programs own, by path
/// @param inherited the limits and priorities that programs inherit from the sandbox's first
///   process
/// @param traffic the network counters, which matter because a closed connection still holds its
///   port
record SandboxState(Map<Path, List<Object>> files, List<String> inherited, String traffic) {
  private static final List<String> WRITABLE = List.of("tmp", "dev/shm", "dev/mqueue", "dev/pts");

  /// The maximum number of files to examine. A new sandbox has fewer, so reaching this number
  /// already shows a change.
  private static final int MAX_FILES = 16;

  /// The zero-based indexes of the nice value and the scheduling policy in `/proc/PID/stat`. The
  /// manual page proc_pid_stat(5) counts from 1, and calls them fields 19 and 41.
  private static final int NICE = 18;

  private static final int POLICY = 40;

  private static final int S_IFMT = 0170000;
  private static final int S_IFDIR = 0040000;

  /// Reads the state. Only the sandbox's first process may be running.
  ///
  /// @param firstProcess the `/proc` folder of that process
  static SandboxState read(Path firstProcess, List<ReusablePipe> pipes, KernelFiles proc)
      throws IOException {
    Map<Path, List<Object>> files = new HashMap<>();
    for (String folder : WRITABLE) {
      add(firstProcess.resolve("root/" + folder), files);
    }
    for (ReusablePipe pipe : pipes) {
      files.put(pipe.path(), List.of(Files.getPosixFilePermissions(pipe.path())));
    }
    String[] status = proc.read(firstProcess.resolve("stat")).split(" ", -1);
    return new SandboxState(
        files,
        List.of(proc.read(firstProcess.resolve("limits")), status[NICE], status[POLICY]),
        proc.read(firstProcess.resolve("net/dev")));
  }

  private static void add(Path file, Map<Path, List<Object>> files) throws IOException {
    int mode = (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    files.put(file, List.of(mode, Libc.attributeBytes(file)));
    if ((mode & S_IFMT) == S_IFDIR) {
      try (DirectoryStream<Path> folder = Files.newDirectoryStream(file)) {
        for (Iterator<Path> entries = folder.iterator();
            entries.hasNext() && files.size() < MAX_FILES; ) {
          add(entries.next(), files);
        }
      }
    }
  }
}
