package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.LruMap;
import dev.millrace.mount.StoredFolder.Found;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// Caches successful name lookups for one second. This saves `ls -l` one call per name, and path
/// resolution one call per folder. Missing names aren't cached. Thread-safe.
final class LookupCache {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);
  private static final int MAX_NAMES = 20_000;

  private static final int MAX_FOLDERS = 1000;

  /// How many other files a folder must be known to have before one is removed without a listing.
  /// One would be enough for a single mount, but another may be emptying the folder too.
  static final int MIN_OTHER_FILES = 3;

  /// How many files are remembered for each folder.
  static final int SEEN_FILES = 16;

  private record Entry(Found found, long nanos) {}

  private final Clock clock;

  @GuardedBy("this")
  private LruMap<String, Entry> names = new LruMap<>(MAX_NAMES);

  /// For each folder, the stored files that were seen in it last, each with the time of that.
  @GuardedBy("this")
  private LruMap<String, SequencedMap<String, Long>> seenFiles = new LruMap<>(MAX_FOLDERS);

  @GuardedBy("this")
  private long changeCount;

  LookupCache(Clock clock) {
    this.clock = clock;
  }

  synchronized Optional<Found> get(String path) {
    return names.get(path).filter(entry -> isFresh(entry.nanos())).map(Entry::found);
  }

  private boolean isFresh(long nanos) {
    return clock.nanoTime() - nanos < TIME_TO_LIVE.toNanos();
  }

  /// Returns whether a path's folder is known to have enough other files to outlast its removal.
  synchronized boolean hasOtherFilesBeside(String path) {
    return seenFiles.get(TreePaths.parent(path)).stream()
            .flatMap(files -> files.entrySet().stream())
            .filter(file -> !file.getKey().equals(path) && isFresh(file.getValue()))
            .count()
        >= MIN_OTHER_FILES;
  }

  /// Records that the store has a file, even if a folder of the same name may hide it.
  synchronized void addSeenFile(String path, long stamp) {
    if (stamp == changeCount) {
      var files = seenFiles.get(TreePaths.parent(path)).orElseGet(LinkedHashMap::new);
      seenFiles.put(TreePaths.parent(path), files);
      files.putLast(path, clock.nanoTime());
      if (files.size() > SEEN_FILES) {
        files.pollFirstEntry();
      }
    }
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
      if (found instanceof Found.File) {
        addSeenFile(path, stamp);
      }
    } else {
      remove(path);
    }
  }

  @GuardedBy("this")
  private void remove(String path) {
    names.remove(path);
    seenFiles.get(TreePaths.parent(path)).ifPresent(files -> files.remove(path));
  }

  /// Invalidates a path after this mount has changed it.
  synchronized void forget(String path) {
    changeCount++;
    remove(path);
  }

  synchronized void forgetAll() {
    changeCount++;
    names = new LruMap<>(MAX_NAMES);
    seenFiles = new LruMap<>(MAX_FOLDERS);
  }
}
