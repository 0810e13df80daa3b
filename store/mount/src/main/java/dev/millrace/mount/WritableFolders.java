package dev.millrace.mount;

import dev.millrace.base.Clock;
import dev.millrace.base.LruMap;
import java.time.Duration;
import java.util.function.Supplier;

/// The folders in which the store has accepted a write during the last second. Permissions are
/// granted on whole folders, so another file in such a folder needs no check when it is opened. The
/// store still checks every upload. Thread-safe.
final class WritableFolders {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);
  private static final int MAX_FOLDERS = 1000;

  private final Clock clock;

  /// For each folder, when its last accepted request was sent.
  private volatile LruMap<String, Long> acceptedNanos = new LruMap<>(MAX_FOLDERS);

  WritableFolders(Clock clock) {
    this.clock = clock;
  }

  boolean contains(String folder) {
    return acceptedNanos
        .get(folder)
        .filter(nanos -> clock.nanoTime() - nanos < TIME_TO_LIVE.toNanos())
        .isPresent();
  }

  /// Sends a request that needs the permission to write in a folder. After any failure, all folders
  /// have to be checked again.
  <T> T write(String folder, Supplier<T> request) {
    LruMap<String, Long> accepted = acceptedNanos;
    long sentNanos = clock.nanoTime();
    try {
      T result = request.get();
      accepted.put(folder, sentNanos);
      return result;
    } catch (RuntimeException e) {
      acceptedNanos = new LruMap<>(MAX_FOLDERS);
      throw e;
    }
  }
}
