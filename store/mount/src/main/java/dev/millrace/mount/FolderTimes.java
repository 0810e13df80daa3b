package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.Limits;
import dev.millrace.base.LruMap;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Synthesizes the modification times of folders, which the store doesn't keep. A folder's time
/// starts as the time of mounting, and advances when the names in the folder change. Thread-safe.
///
/// To detect changes by other clients, this class keeps the sum of the hashes of each folder's
/// names, and compares it with the sum from a new listing. A change made through this mount updates
/// both the time and the sum immediately. If it left the sum alone, the next listing would advance
/// the time again, and `tar` would report that the folder changed while it was being archived.
///
/// Workflow engines compare a folder's time with the time that an earlier mount showed, so they
/// need a time that doesn't depend on when it was mounted. For them, [#deriveFromContents] makes
/// the time a function of the folder's stored contents.
final class FolderTimes {
  private static final int MAX_FOLDERS = 100_000;

  /// How long a listing stays valid for each page that it needed. For example, a folder that takes
  /// three pages to list is listed again after three seconds.
  private static final Duration LISTING_VALIDITY_PER_PAGE = Duration.ofSeconds(1);

  /// How long to wait before trying again to list a folder that had too many names.
  private static final Duration OVERSIZED_LISTING_VALIDITY = Duration.ofMinutes(10);

  /// The time that `derive` uses in place of the newest file's, if the folder has no files.
  private static final Instant WITHOUT_FILES = Instant.parse("2000-01-01T00:00:00Z");

  /// The largest amount by which `derive` shifts a folder's time back, depending on the names in
  /// it.
  private static final Duration NAMES_OFFSET = Duration.ofSeconds(5);

  /// What a listing found.
  ///
  /// @param newestMillis when the newest file directly in the folder was stored, or 0
  record Contents(Set<String> names, long newestMillis) {}

  /// What is known about one folder.
  ///
  /// @param nameHashSum the sum of the names' hashes, or empty if the names aren't known
  /// @param dueNanos when the folder must be listed again
  private record State(Instant time, Optional<Long> nameHashSum, long dueNanos) {}

  private final Clock clock;
  private final Instant mounted;

  @GuardedBy("this")
  private LruMap<String, State> folders = new LruMap<>(MAX_FOLDERS);

  /// Whether [#deriveFromContents] has been called.
  @GuardedBy("this")
  private boolean derived;

  /// The last time that [#nextUniqueTime] returned.
  @GuardedBy("this")
  private Instant latest;

  FolderTimes(Clock clock) {
    this.clock = clock;
    this.mounted = Instant.ofEpochMilli(clock.currentMillis());
    this.latest = mounted;
  }

  /// From now on, every listing computes its folder's time with [#derive].
  synchronized void deriveFromContents() {
    derived = true;
  }

  /// Derives a folder's time from its contents. It is the time of the newest file, minus an offset
  /// that depends on the names, so that a deletion changes it too.
  ///
  /// @param sum the sum of the names' hashes
  private static Instant derive(Contents contents, long sum) {
    Instant base =
        contents.newestMillis() > 0 ? Instant.ofEpochMilli(contents.newestMillis()) : WITHOUT_FILES;
    return base.minusMillis(Math.floorMod(sum, NAMES_OFFSET.toMillis()));
  }

  /// Makes the next call of [#current] list this folder again.
  synchronized void expire(String folder) {
    State old = state(folder);
    folders.put(folder, new State(old.time(), old.nameHashSum(), clock.nanoTime()));
  }

  /// Forgets all folders, so that [#current] lists each one again. Does nothing unless times are
  /// derived from contents, because other times couldn't be recomputed.
  synchronized void expireAll() {
    if (derived) {
      folders = new LruMap<>(MAX_FOLDERS);
    }
  }

  /// Returns a folder's modification time, after listing the folder again if the last listing is
  /// too old.
  ///
  /// @param listing returns the folder's contents, or empty if it has too many names
  Instant current(String folder, Supplier<Optional<Contents>> listing) {
    State before = state(folder);
    if (clock.nanoTime() - before.dueNanos() >= 0) {
      updateFromListing(folder, before, listing.get());
    }
    return lastKnown(folder);
  }

  Instant lastKnown(String folder) {
    return state(folder).time();
  }

  private synchronized void updateFromListing(
      String folder, State before, Optional<Contents> contents) {
    if (!lastKnown(folder).equals(before.time())) {
      return; // The listing may predate a concurrent change.
    }
    Optional<Set<String>> names = contents.map(Contents::names);
    Optional<Long> nameHashSum = names.map(all -> all.stream().mapToLong(TreePaths::hash).sum());
    Duration validFor =
        names
            .map(all ->
                LISTING_VALIDITY_PER_PAGE.multipliedBy(1L + all.size() / Limits.PAGE_ENTRIES))
            .orElse(OVERSIZED_LISTING_VALIDITY);
    Instant time;
    if (derived && contents.isPresent()) {
      time = derive(contents.get(), nameHashSum.orElseThrow());
    } else {
      // Advance the time only if the names were known before, and have changed.
      time =
          before.nameHashSum().isEmpty() || before.nameHashSum().equals(nameHashSum)
              ? before.time()
              : nextUniqueTime();
    }
    folders.put(folder, new State(time, nameHashSum, clock.nanoTime() + validFor.toNanos()));
  }

  /// Records that this mount created a name.
  void added(String path) {
    update(TreePaths.parent(path), nextUniqueTime(), TreePaths.hash(TreePaths.fileName(path)));
  }

  /// Records that this mount removed a name.
  void removed(String path) {
    update(TreePaths.parent(path), nextUniqueTime(), -TreePaths.hash(TreePaths.fileName(path)));
  }

  /// Records that this mount put a different folder at a path.
  synchronized void replaced(String folder) {
    folders.put(folder, new State(nextUniqueTime(), Optional.empty(), clock.nanoTime()));
  }

  void set(String folder, Instant time) {
    update(folder, time, /* nameHashDelta= */ 0);
  }

  private synchronized void update(String folder, Instant time, long nameHashDelta) {
    State old = state(folder);
    folders.put(
        folder, new State(time, old.nameHashSum().map(sum -> sum + nameHashDelta), old.dueNanos()));
  }

  private synchronized State state(String folder) {
    return folders
        .get(folder)
        .orElseGet(() -> new State(mounted, Optional.empty(), clock.nanoTime()));
  }

  /// Returns a time that is later than any returned before, so that no two changes get the same
  /// time.
  private synchronized Instant nextUniqueTime() {
    Instant now = Instant.ofEpochMilli(clock.currentMillis());
    latest = now.isAfter(latest) ? now : latest.plus(1, ChronoUnit.MICROS);
    return latest;
  }
}
