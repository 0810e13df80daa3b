package dev.millrace.base;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// The real time elapsed since an origin, such as the machine's boot. Changes to the wall clock
/// don't affect it. Two readings can be compared only if they have the same origin.
///
/// @param origin an id for the machine's current boot, or for this process if the boot id isn't
///   available
public record Uptime(String origin, long millis) {
  private static final String PROCESS = "process-" + System.nanoTime();

  /// How long a reading from the kernel is cached. A reading's error is smaller than this.
  private static final long FRESH_MILLIS = 1000;

  private record Reading(Optional<Uptime> uptime, long atNanos) {}

  private static volatile Reading last = new Reading(read(), System.nanoTime());

  static Uptime ofProcess(long nanoTime) {
    return new Uptime(PROCESS, TimeUnit.NANOSECONDS.toMillis(nanoTime));
  }

  static Optional<Uptime> ofMachine() {
    Reading cached = last;
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - cached.atNanos());
    if (ageMillis >= 0 && ageMillis < FRESH_MILLIS) {
      return cached.uptime().map(it -> new Uptime(it.origin, it.millis + ageMillis));
    }
    last = new Reading(read(), System.nanoTime());
    return last.uptime();
  }

  /// Reads the uptime from Linux, which includes the time during which the machine was suspended.
  private static Optional<Uptime> read() {
    try {
      double seconds = Double.parseDouble(firstWord("/proc/uptime"));
      return Optional.of(
          new Uptime(firstWord("/proc/sys/kernel/random/boot_id"), Math.round(seconds * 1000)));
    } catch (IOException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  private static String firstWord(String file) throws IOException {
    return String.join(" ", Files.readAllLines(Path.of(file))).split(" ", -1)[0];
  }

  /// Returns the milliseconds since an earlier reading, or empty if they are unknown, as after a
  /// reboot.
  public OptionalLong since(Uptime earlier) {
    // Readings can be off by up to `FRESH_MILLIS`, so a slightly negative difference is accepted.
    return origin.equals(earlier.origin) && millis > earlier.millis - FRESH_MILLIS
        ? OptionalLong.of(millis - earlier.millis)
        : OptionalLong.empty();
  }
}
