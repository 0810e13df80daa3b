package dev.millrace.worker.slice;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;

/// Reads the calling thread's CPU time from Linux's `schedstat` file. Its fields are the CPU time
/// in nanoseconds, the time spent waiting for a CPU, and the number of times that the thread ran
/// (kernel documentation, scheduler/sched-stats). On a kernel without these statistics, the file is
/// missing or contains zeros.
///
/// Java's `ThreadMXBean` gives the same figure on more systems, but loading it takes as long as a
/// small command's whole job.
final class SystemCpuTime implements CpuTime {
  private static final String STATISTICS = "/proc/thread-self/schedstat";
  private static final int FIRST_FIELD_BYTES = 20; // a 64-bit number and a space

  @Override
  public OptionalLong ofThisThread() {
    byte[] text = new byte[FIRST_FIELD_BYTES];
    // NOLINT: a FileChannel is several times slower, and this runs twice for each task
    try (InputStream in = new FileInputStream(STATISTICS)) {
      int length = in.read(text);
      long nanos = 0;
      for (int i = 0; i < length && text[i] >= '0' && text[i] <= '9'; i++) {
        nanos = nanos * 10 + text[i] - '0';
      }
      return nanos > 0 ? OptionalLong.of(nanos) : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }
}
