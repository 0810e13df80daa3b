package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.sandbox.RunningProgram;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A sign that a program met a limit which doesn't kill it, but makes one of its calls fail. Most
/// are known only from the messages that programs print, which are untranslated in a sandbox.
enum ReachedLimit {
  /// The kernel has counted a refused process or thread.
  PROCESSES,
  /// bash was refused a process, and tried again.
  FORK_RETRIED("fork: retry: "),
  /// A program gave up on a process or thread.
  FORK_FAILED("fork: Resource temporarily unavailable", "Cannot fork", "can't start new thread"),
  OPEN_FILES("Too many open files"),
  /// The worker's own disk is full, or the program asked for more space than any limit allows.
  DISK_SPACE("No space left on device"),
  JAVA_HEAP("OutOfMemoryError: Java heap space", "OutOfMemoryError: GC overhead"),
  /// A program left one core free, and had only one.
  CORES(
      "'mc.cores' must be >= 1",
      "Number of processes must be at least 1",
      "max_workers must be greater than 0");

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> messages;

  ReachedLimit(String... messages) {
    this.messages = List.of(messages);
  }

  /// Finds the messages anywhere in a program's standard error. Not thread-safe.
  static final class Scanner {
    /// More than the longest message, which may begin in one block and end in the next.
    private static final int OVERLAP_CHARS = 64;

    private final Set<ReachedLimit> found = EnumSet.noneOf(ReachedLimit.class);
    private String overlap = "";

    void add(byte[] bytes, int length) {
      String text = overlap + new String(bytes, 0, length, ISO_8859_1);
      for (ReachedLimit limit : values()) {
        if (limit.messages.stream().anyMatch(text::contains)) {
          found.add(limit);
        }
      }
      overlap = text.substring(Math.max(0, text.length() - OVERLAP_CHARS));
    }

    /// Returns the limits in the messages, and those that the sandbox has observed.
    Set<ReachedLimit> withObserved(RunningProgram running) {
      if (running.reachedProcessLimit()) {
        found.add(PROCESSES);
      }
      if (running.reachedOpenFileLimit()) {
        found.add(OPEN_FILES);
      }
      return Set.copyOf(found);
    }
  }
}
