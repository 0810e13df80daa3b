package dev.millrace.base;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Samples the run queue of this machine for [Clock#stretch] and [Clock#paced] of the system's
/// clock. Until [#watch] is called, and on systems other than Linux, the machine counts as idle.
/// Thread-safe. See decision 65.
public final class MachineLoad {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final AtomicBoolean WATCHED = new AtomicBoolean();
  private static volatile LoadFactor loadFactor = LoadFactor.idle(System.nanoTime());

  private MachineLoad() {}

  /// Begins to sample, for the rest of the life of this process.
  public static void watch() {
    if (!WATCHED.getAndSet(true)) {
      // A virtual thread would wait for those that the load holds up.
      Thread.ofPlatform().daemon().name("machine-load").start(MachineLoad::run);
    }
  }

  static LoadFactor loadFactor() {
    return loadFactor;
  }

  private static void run() {
    double processors = processors();
    while (processors > 0) {
      loadFactor =
          loadFactor.after(System.nanoTime(), runnable(read("/proc/loadavg")) / processors);
      // house: the clock needs it, and duties need the clock
      Waits.uninterrupted(() -> Thread.sleep(PAUSE));
    }
  }

  /// The run queue is that of all processors, also of those that this process may not use.
  private static long processors() {
    return read("/proc/stat").lines().filter(line -> line.matches("cpu[0-9]+ .*")).count();
  }

  /// The 47 of `45.10 20.03 8.77 47/512 9001`; 0 for any other text.
  static int runnable(String loadavg) {
    String[] fields = loadavg.split("[ /]", -1);
    try {
      return fields.length > 3 ? Integer.parseInt(fields[3]) : 0;
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  private static String read(String file) {
    // house: this runs four times a second, and a channel costs several times as much
    try (var in = new FileInputStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException _) {
      return "";
    }
  }
}
