package dev.millrace.worker.executable;

import dev.millrace.sandbox.SandboxEnd;
import java.util.Optional;
import java.util.function.Predicate;

/// A limit that doesn't kill a program, but makes one of its system calls fail.
enum ReachedLimit {
  PROCESSES("start fewer processes, or allow more with --processes"),
  SCRATCH("write less to /tmp, or allow more with --scratch"),
  /// A write to a memory-mapped file on a full file system is reported only as `SIGBUS`.
  MAPPED_FILE("if it maps files in /tmp, allow more with --scratch, otherwise fix the program"),
  FILE_SIZE(
      "write smaller files, or allow more with --scratch, or with --memory for shared memory"),
  OPEN_FILES("keep at most 1,024 files open in each process");

  private final String remedy;

  ReachedLimit(String remedy) {
    this.remedy = remedy;
  }

  String remedy() {
    return remedy;
  }

  /// Guesses which limit, if any, caused a program to fail.
  ///
  /// @param reachedProcessLimit whether the kernel has refused a process or a thread
  /// @param errorTail the end of standard error
  static Optional<ReachedLimit> of(SandboxEnd end, boolean reachedProcessLimit, String errorTail) {
    // NOLINT: match the text, as programs print only libc's message, untranslated in a sandbox
    Predicate<String> says = errorTail::contains;
    if (says.test("No space left on device")) {
      return Optional.of(SCRATCH);
    }
    if (end.equals(new SandboxEnd.Signalled(Signals.FILE_SIZE)) || says.test("File too large")) {
      return Optional.of(FILE_SIZE);
    }
    if (says.test("Too many open files")) {
      return Optional.of(OPEN_FILES);
    }
    if (reachedProcessLimit || errorTail.endsWith("Resource temporarily unavailable")) {
      return Optional.of(PROCESSES);
    }
    return end.equals(new SandboxEnd.Signalled(Signals.BUS))
        ? Optional.of(MAPPED_FILE)
        : Optional.empty();
  }
}
