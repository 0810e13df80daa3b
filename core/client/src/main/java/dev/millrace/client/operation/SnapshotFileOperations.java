package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import java.util.List;
import java.util.Optional;

/// Operations on the files in backup snapshots. Locations are written as `BUCKET/KEY`, or
/// `BUCKET/PREFIX/` for a folder. "The store" means the live files, as opposed to the snapshot's.
/// To restore files, pass a [GetFiles] to [BackupOperations#START] with the action `GET`.
public final class SnapshotFileOperations {

  /// What to do if the file in the store differs from the one in the snapshot.
  public enum OnDifference {
    /// The store's file is kept, and the snapshot's file isn't restored.
    SKIP,
    /// The snapshot's file is restored, and the store's file becomes an earlier version.
    REPLACE,
    /// The store's file is kept, and the snapshot's file is restored next to it under another name.
    RENAME
  }

  /// How to handle files that aren't simply missing from the store, but differ from the snapshot or
  /// have moved.
  ///
  /// @param skipMoved whether to skip a file that now exists under another name
  public record Choices(OnDifference differing, boolean skipMoved) {}

  /// Selects files to restore from a snapshot into the running store.
  ///
  /// A restore is usually previewed with a dry run first. The real restore then passes the moment
  /// of that preview as its `cutoff`, so that it doesn't replace files that have changed since.
  ///
  /// @param snapshot the snapshot's id, or empty for the newest
  /// @param from a file or folder in the snapshot
  /// @param names the files and folders within `from` to restore, or empty for all
  /// @param to the destination of `from` in the store
  /// @param versions whether to restore earlier versions too
  /// @param replace whether a file in an unversioned bucket may be permanently replaced
  /// @param dryRun whether only to report what would happen. A first preview also checks the
  ///   store's files that appear identical to the snapshot's for damage. A dry run with a `cutoff`
  ///   only repeats a preview, so it skips that check
  /// @param choices absent to replace differing files and also restore moved ones
  /// @param cutoff the moment of the preview (see [PreviewOperations.Cutoff]). Files in the store
  ///   that changed after it are kept and reported
  public record GetFiles(
      Optional<String> snapshot,
      String from,
      List<String> names,
      String to,
      boolean versions,
      boolean replace,
      boolean dryRun,
      Optional<Choices> choices,
      Optional<Long> cutoff) {}

  /// A request for a page of a folder in a snapshot.
  ///
  /// @param target identifies the backup target, which is the place that holds the snapshots
  /// @param folder the folder to list, or empty to list the buckets
  /// @param after the last name of the previous page
  /// @param find search words, as in [FindOperations.Find]. If present, the page lists the matches
  ///   at any depth, named by their paths relative to the folder, and `after` must be
  ///   [SnapshotFolder#next]
  public record OfSnapshotFolder(
      String target,
      String snapshot,
      Optional<String> folder,
      Optional<String> after,
      Optional<String> find) {}

  /// A file or folder in a snapshot. A folder's name ends with `/`, and it has no size or time.
  ///
  /// @param symbolicLink present and true if the file is a symbolic link
  public record SnapshotEntry(
      String name,
      Optional<Long> sizeBytes,
      Optional<Long> createdMillis,
      Optional<Boolean> symbolicLink) {}

  /// A page of a folder, in the order of the keys.
  ///
  /// @param last whether this is the last page
  /// @param failures describes the parts of the listing that are missing because the snapshot is
  ///   damaged
  /// @param next where the next page begins, unless this is the last
  public record SnapshotFolder(
      SnapshotSummary snapshot,
      List<SnapshotEntry> entries,
      boolean last,
      List<String> failures,
      Optional<String> next) {}

  public static final Operation<OfSnapshotFolder, SnapshotFolder> LIST =
      Operation.of(
          "list-snapshot-folder",
          "GET /backup/files",
          ADMINISTRATOR,
          OfSnapshotFolder.class,
          SnapshotFolder.class,
          "Lists or searches a folder in a backup snapshot");

  private SnapshotFileOperations() {}
}
