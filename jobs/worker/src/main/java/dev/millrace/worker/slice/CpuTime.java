package dev.millrace.worker.slice;

import java.util.OptionalLong;

/// A source of per-thread CPU time.
public interface CpuTime {
  /// Returns the calling thread's total CPU time in nanoseconds, or empty if the system doesn't
  /// report it. Takes a few microseconds. Don't call it on a virtual thread.
  OptionalLong ofThisThread();

  /// Returns the source that uses the operating system's accounting, where that is available.
  static CpuTime ofSystem() {
    return new SystemCpuTime();
  }
}
