package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.StoredVersion;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Keeps the modification time of each folder, which is the time of the last command that added,
/// removed or renamed one of its entries.
///
/// A folder exists while it has an entry: a current file, a subfolder, or its own marker (a key
/// that ends with `/`). Counting the entries tells when a folder appears or disappears, which is in
/// turn a change to its parent. For example, storing `a/b/c` in an empty bucket changes `a/b/`,
/// `a/` and the root, whereas storing `a/b/d` afterwards changes only `a/b/`.
///
/// Changes are collected, and [#finishCommand] applies only their net effect. Otherwise, renaming a
/// folder's only file would make the folder disappear for a moment, and so change its parent.
///
/// Each folder has one row in [Table#META], with sizes in bytes:
///
/// ```
/// | "folder/" | bucket id 8 | prefix ... |  →  | entries 8 | time in milliseconds 8 |
/// ```
///
/// The time is stored rather than derived from a listing, because a deletion may leave nothing to
/// list. Snakemake and Nextflow use it to decide what to repeat.
final class FolderRows {
  private static final byte[] PREFIX = "folder/".getBytes(UTF_8);

  /// A key, or the prefix of a folder. The root's prefix is empty.
  private record Name(long bucketId, String path) {
    /// The folder that a key is in. A marker is in the folder that it stands for.
    Name folder() {
      return new Name(bucketId, path.substring(0, path.lastIndexOf('/') + 1));
    }

    Name parent() {
      return new Name(bucketId, path.substring(0, path.length() - 1)).folder();
    }

    byte[] rowKey() {
      return Keys.join(PREFIX, Keys.object(bucketId, path.getBytes(UTF_8)));
    }
  }

  private record Row(long entries, long millis) {
    static Row read(byte[] row) {
      ByteBuffer numbers = ByteBuffer.wrap(row);
      return new Row(numbers.getLong(), numbers.getLong());
    }
  }

  private final Overlay tables;

  /// For each key that the command changed: 1 if it appeared, -1 if it disappeared, or else 0.
  private final Map<Name, Integer> keyChanges = new LinkedHashMap<>();

  /// The folders in which a rename may have replaced an entry, which leaves their names unchanged.
  private final Set<Name> renameTargets = new LinkedHashSet<>();

  private final Map<Name, Long> markerMillis = new HashMap<>();

  /// The times that renamed folders had under their old names.
  private final Map<Name, Long> carriedMillis = new HashMap<>();

  FolderRows(Overlay tables) {
    this.tables = tables;
  }

  /// Returns the time of the folder with this prefix, if it exists.
  static Optional<Long> millis(CatalogView view, long bucketId, String prefix) {
    return get(view, new Name(bucketId, prefix)).map(Row::millis);
  }

  /// Notes that a version has become its key's current file.
  void fileAppeared(long bucketId, StoredVersion file) {
    var name = new Name(bucketId, file.key().value());
    keyChanges.merge(name, 1, Integer::sum);
    markerMillis.remove(name);
    markerMillis(file).ifPresent(millis -> markerMillis.put(name, millis));
  }

  /// Notes that a version is no longer its key's current file.
  void fileDisappeared(long bucketId, StoredVersion file) {
    var name = new Name(bucketId, file.key().value());
    keyChanges.merge(name, -1, Integer::sum);
    markerMillis.remove(name);
  }

  void fileRenamedTo(long bucketId, String key) {
    if (!key.endsWith("/")) {
      renameTargets.add(new Name(bucketId, key).folder());
    }
  }

  /// Notes that a whole folder is renamed. As on a disk, it and its subfolders keep their times.
  void folderRenamed(long bucketId, String from, String to) {
    byte[] prefix = new Name(bucketId, from).rowKey();
    tables.forEach(
        Table.META,
        prefix,
        row -> {
          String below =
              new String(row.key(), prefix.length, row.key().length - prefix.length, UTF_8);
          carriedMillis.put(new Name(bucketId, to + below), Row.read(row.value()).millis());
        });
    renameTargets.add(new Name(bucketId, to).parent());
  }

  /// Applies the changes that were noted since the last call.
  void finishCommand(long timeMillis) {
    // Additions come first, so that a folder which keeps an entry never disappears.
    for (int change : new int[] {1, -1}) {
      keyChanges.forEach((key, net) -> {
        if (net == change) {
          count(key, change, timeMillis, /* keepLater= */ false);
        }
      });
    }
    renameTargets.forEach(folder -> setTime(folder, timeMillis));
    markerMillis.forEach(this::applyMarkerTime);
    carriedMillis.forEach(this::setTime);
    keyChanges.clear();
    renameTargets.clear();
    markerMillis.clear();
    carriedMillis.clear();
  }

  /// Counts a current file that was stored before folders had times.
  void countOlderFile(long bucketId, StoredVersion file) {
    var key = new Name(bucketId, file.key().value());
    count(key, 1, markerMillis(file).orElse(file.createdMillis()), /* keepLater= */ true);
  }

  void removeRoot(long bucketId) {
    tables.remove(Table.META, new Name(bucketId, "").rowKey());
  }

  /// Adds a key to its folder or removes it, and continues with the parent for as long as folders
  /// appear or disappear.
  private void count(Name key, int change, long millis, boolean keepLater) {
    for (Name folder = key.folder(); ; folder = folder.parent()) {
      Optional<Row> old = get(tables, folder);
      long entries = Math.max(0, old.map(Row::entries).orElse(0L) + change);
      boolean isRoot = folder.path().isEmpty();
      if (entries == 0 && !isRoot) {
        tables.remove(Table.META, folder.rowKey());
        if (old.isEmpty()) {
          return; // Only a restore from an incomplete backup can lose a folder's row.
        }
        continue;
      }
      // A marker isn't visible in its folder, so adding or removing it leaves the time alone.
      boolean isOwnMarker = folder.equals(key);
      long time =
          old.map(Row::millis)
              .filter(before -> isOwnMarker || (keepLater && before > millis))
              .orElse(millis);
      put(folder, new Row(entries, time));
      if (old.isPresent() || isRoot) {
        return;
      }
    }
  }

  /// Gives a folder the time that is stored in its marker, as `touch` would. If the folder has
  /// other entries, its time isn't set back, because the marker's writer may not have seen them.
  private void applyMarkerTime(Name folder, long millis) {
    if (get(tables, folder)
        .filter(row -> row.entries() == 1 || millis > row.millis())
        .isPresent()) {
      setTime(folder, millis);
    }
  }

  private static Optional<Long> markerMillis(StoredVersion file) {
    if (!file.key().value().endsWith("/")) {
      return Optional.empty();
    }
    return file.stored()
        .file()
        .modified()
        .filter(time -> Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / 1000)
        .map(Instant::toEpochMilli);
  }

  private void setTime(Name folder, long millis) {
    get(tables, folder).ifPresent(row -> put(folder, new Row(row.entries(), millis)));
  }

  private static Optional<Row> get(CatalogView view, Name folder) {
    return Optional.ofNullable(view.get(Table.META, folder.rowKey())).map(Row::read);
  }

  private void put(Name folder, Row row) {
    byte[] value = Keys.join(Keys.number(row.entries()), Keys.number(row.millis()));
    tables.put(Table.META, folder.rowKey(), value);
  }
}
