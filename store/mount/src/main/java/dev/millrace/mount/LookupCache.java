package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.LruMap;
import dev.millrace.mount.StoredFolder.Found;
import java.time.Duration;
import java.util.Optional;

/// Caches successful name lookups for one second. This saves `ls -l` one call per name, and path
/// resolution one call per folder. Missing names aren't cached. Thread-safe.
final class LookupCache {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);
  private static final int MAX_NAMES = 20_000;

  private record Entry(Found found, long nanos) {}

  private final Clock clock;

  @GuardedBy("this")
  private LruMap<String, Entry> names = new LruMap<>(MAX_NAMES);

  @GuardedBy("this")
  private long changeCount;

  LookupCache(Clock clock) {
    this.clock = clock;
  }

  synchronized Optional<Found> get(String path) {
    return names
        .get(path)
        .filter(entry -> clock.nanoTime() - entry.nanos() < TIME_TO_LIVE.toNanos())
        .map(Entry::found);
  }

  /// Returns a change counter to pass to [#put]. Read it before querying the store, so that `put`
  /// can discard a result that a concurrent change has made stale.
  synchronized long stamp() {
    return changeCount;
  }

  /// Caches a lookup result, unless this mount has changed anything since `stamp` was taken.
  synchronized void put(String path, Found found, long stamp) {
    if (stamp == changeCount && !(found instanceof Found.Nothing)) {
      names.put(path, new Entry(found, clock.nanoTime()));
    } else {
      names.remove(path);
    }
  }

  /// Invalidates a path after this mount has changed it.
  synchronized void forget(String path) {
    changeCount++;
    names.remove(path);
  }

  synchronized void forgetAll() {
    changeCount++;
    names = new LruMap<>(MAX_NAMES);
  }
}
