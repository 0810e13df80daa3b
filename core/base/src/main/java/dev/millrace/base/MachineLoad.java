package dev.millrace.base;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Samples the length of this machine's CPU run queue, so that the system clock can lengthen
/// timeouts while the machine is overloaded (see [Clock#stretch] and [Clock#paced]). Until [#watch]
/// is called, and on systems other than Linux, the machine counts as idle. Thread-safe.
///
/// A longer fixed timeout would slow down every failover. Timing a sleeping thread wouldn't reveal
/// overload, because Linux schedules such threads promptly while busy ones wait.
public final class MachineLoad {
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);
  private static final AtomicBoolean WATCHED = new AtomicBoolean();
  private static volatile LoadFactor loadFactor = LoadFactor.idle(System.nanoTime());

  private MachineLoad() {}

  /// Starts sampling, which continues for the lifetime of the process.
  public static void watch() {
    if (!WATCHED.getAndSet(true)) {
      // Use a platform thread, because a virtual one would queue behind the threads that the load
      // delays.
      Thread.ofPlatform().daemon().name("machine-load").start(MachineLoad::run);
    }
  }

  static LoadFactor loadFactor() {
    return loadFactor;
  }

  private static void run() {
    double processors = processors();
    if (processors == 0) {
      return;
    }
    while (true) {
      loadFactor =
          loadFactor.withSample(System.nanoTime(), runnable(read("/proc/loadavg")) / processors);
      // NOLINT: sleep here, because a scheduled task needs the clock, which depends on this loop
      Waits.uninterrupted(() -> Thread.sleep(SAMPLE_INTERVAL));
    }
  }

  /// Counts all the machine's cores, including those that this process may not use, because the run
  /// queue covers all of them.
  private static long processors() {
    return read("/proc/stat").lines().filter(line -> line.matches("cpu[0-9]+ .*")).count();
  }

  /// Extracts the number of runnable threads, such as 47 from `45.10 20.03 8.77 47/512 9001`.
  /// Returns 0 for malformed text.
  static int runnable(String loadavg) {
    String[] fields = loadavg.split("[ /]", -1);
    try {
      return fields.length > 3 ? Integer.parseInt(fields[3]) : 0;
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  private static String read(String file) {
    // NOLINT: a FileChannel is several times slower, and this runs four times a second
    try (var in = new FileInputStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException _) {
      return "";
    }
  }
}
