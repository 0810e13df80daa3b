package dev.millrace.sandbox.cgroup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Reads and writes the files through which Linux exposes cgroups, which limit the resources of
/// sandboxed programs. Each cgroup (a *group*) is a folder. "Version 1" is the older of the
/// kernel's two cgroup interfaces, in which controllers such as the freezer have separate folder
/// trees (*hierarchies*).
public final class CgroupFiles {
  public static final String PROCESSES = "cgroup.procs";

  /// The state file of version 1's freezer.
  static final String FREEZER_STATE = "freezer.state";

  private static final int MAX_POLLS = 1_000;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Below this memory usage, the page cache isn't subtracted, which saves reading `memory.stat`.
  static final long SMALL_USAGE_BYTES = 16L << 20;

  private CgroupFiles() {}

  public static void write(Path file, Object value) throws IOException {
    Files.write(
        file, value.toString().getBytes(StandardCharsets.US_ASCII), StandardOpenOption.WRITE);
  }

  /// Writes to the file if it exists. Kernels differ in the files that they have.
  static void writeIfExists(Path file, Object value) throws IOException {
    try {
      write(file, value);
    } catch (NoSuchFileException e) {
      // this kernel has no such limit
    }
  }

  public static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return ""; // the group is gone, or this kernel has no such file
    }
  }

  /// The number in a file, or 0 if the file does not contain a number.
  static long number(Path file) {
    return parse(read(file));
  }

  /// The number after `name` in a file of lines `name number`, or 0.
  static long number(Path file, String name) {
    return parse(read(file), name);
  }

  /// The number after `name` in a text of lines `name number`, or 0.
  static long parse(String lines, String name) {
    for (String line : lines.split("\n", -1)) {
      if (line.startsWith(name + " ")) {
        return parse(line.substring(name.length() + 1));
      }
    }
    return 0;
  }

  /// Returns a group's memory usage without its page cache. The kernel reclaims the cache before it
  /// enforces a limit, so a program that only reads a large file needs little memory.
  ///
  /// @param counters a reader that keeps frequently read files open
  /// @param usage the group's file that reports its total memory usage in bytes
  static long withoutPageCache(KernelFiles counters, Path usage) {
    long bytes = counters.number(usage);
    if (bytes < SMALL_USAGE_BYTES) {
      return bytes;
    }
    // `active_file` and `inactive_file` together are the page cache.
    Path stat = usage.resolveSibling("memory.stat");
    return Math.max(0, bytes - number(stat, "active_file") - number(stat, "inactive_file"));
  }

  static long parse(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      return 0; // "max", or nothing
    }
  }

  /// Waits up to a second until `condition` is true. Freezing or killing a process takes effect
  /// only when it next enters or leaves the kernel, so a process that is waiting for a disk stops
  /// only after the I/O completes.
  public static void awaitCondition(BooleanSupplier condition) {
    for (int i = 0; i < MAX_POLLS && !condition.getAsBoolean(); i++) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  static List<Long> processes(Path group) {
    List<Long> ids = new ArrayList<>();
    read(group.resolve(PROCESSES)).lines().map(CgroupFiles::parse).forEach(ids::add);
    return ids;
  }

  /// Kills the processes of a group.
  static void killAll(Path group) {
    long self = ProcessHandle.current().pid();
    for (long id : processes(group)) {
      if (id > 0 && id != self) { // 0 is a process that this process cannot see
        ProcessHandle.of(id).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
  }

  /// Removes a group without processes.
  ///
  /// @return false when the kernel still refuses
  static boolean remove(Path group) {
    try {
      Files.deleteIfExists(group);
      return true;
    } catch (IOException _) {
      return false; // EBUSY: a process has not fully ended
    }
  }

  /// Kills the processes in the cgroups directly under `bases`, and removes those cgroups and the
  /// bases. Paused processes are thawed, because under version 1 a frozen process doesn't die.
  ///
  /// @param bases one parent cgroup in each hierarchy that was used. Each has a child for every
  ///   program execution
  static void removeLeftovers(List<Path> bases) {
    List<Path> children = bases.stream().flatMap(base -> childGroups(base).stream()).toList();
    for (Path child : children) {
      killAll(child);
      try {
        writeIfExists(child.resolve(FREEZER_STATE), "THAWED");
      } catch (IOException e) {
        // the kernel has removed it in the meantime
      }
    }
    for (Path child : children) {
      awaitCondition(() -> processes(child).isEmpty());
      remove(child);
    }
    bases.forEach(CgroupFiles::remove);
  }

  private static List<Path> childGroups(Path base) {
    try (Stream<Path> inner = Files.list(base)) {
      return inner.filter(Files::isDirectory).toList();
    } catch (IOException e) {
      return List.of(); // the folder does not exist
    }
  }
}
