package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Combines the modification times that the store keeps for folders with this mount's own changes.
/// Thread-safe.
///
/// Lookups are cached, so a stored time can be a second old. A change through this mount must show
/// at once, and without another request. The store gives a folder the creation time of the version
/// or delete marker that changed it, so the mount notes that time here until a lookup confirms it.
///
/// If the store gives no time for a folder, the folder shows the time of mounting or of this
/// mount's last change. A workflow engine then repeats work rather than skipping it.
final class FolderTimes {
  private static final int MAX_NOTES = 100_000;

  private sealed interface Note {
    Instant time();
  }

  /// A change to the folder's entries. It applies until the stored time has caught up.
  private record Changed(Instant time) implements Note {}

  /// A time that a program has set. It applies for as long as the stored time is `replaced`.
  private record Set(Instant time, Optional<Instant> replaced) implements Note {}

  private final Instant mounted;

  @GuardedBy("this")
  private final NavigableMap<String, Note> notes = new TreeMap<>();

  FolderTimes(Clock clock) {
    this.mounted = Instant.ofEpochMilli(clock.currentMillis());
  }

  /// Returns the time to show for a folder, given the one from its last lookup.
  synchronized Instant shown(String folder, Optional<Instant> stored) {
    Note note = notes.get(folder);
    boolean applies =
        switch (note) {
          case null -> false;
          case Changed(Instant time) -> stored.map(time::isAfter).orElse(true);
          case Set set -> stored.isEmpty() || stored.equals(set.replaced());
        };
    if (note != null && applies) {
      return note.time();
    }
    notes.remove(folder);
    return stored.orElse(mounted);
  }

  /// Records that this mount created, removed or renamed the entry at a path.
  void entryChanged(String path, long timeMillis) {
    put(TreePaths.parent(path), new Changed(Instant.ofEpochMilli(timeMillis)));
  }

  /// Records a time that a program has set, and that the store doesn't keep.
  void set(String folder, Instant time, Optional<Instant> stored) {
    put(folder, new Set(time, stored));
  }

  synchronized void forget(String folder) {
    notes.remove(folder);
  }

  /// Records that this mount renamed a folder, which keeps its time and those of its subfolders.
  synchronized void moved(String from, String to) {
    // The paths below `from` sort before `from + "0"`, because '0' is the character after '/'.
    Map<String, Note> below = notes.subMap(from + "/", from + "0");
    Map<String, Note> moving = new TreeMap<>(below);
    below.clear();
    Optional.ofNullable(notes.remove(from)).ifPresent(note -> moving.put(from, note));
    notes.remove(to);
    moving.forEach((folder, note) -> notes.put(to + folder.substring(from.length()), note));
  }

  private synchronized void put(String folder, Note note) {
    if (notes.size() >= MAX_NOTES) {
      notes.pollFirstEntry();
    }
    notes.put(folder, note);
  }
}
