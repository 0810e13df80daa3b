package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import java.util.List;
import java.util.Optional;

/// The files in the snapshots of a backup. A place is written `BUCKET/KEY`, or `BUCKET/PREFIX/` for
/// a folder. [BackupOperations#START] with the action `GET` puts files back.
public final class SnapshotFileOperations {

  /// What to do where the store has another file than the snapshot.
  public enum OnDifference {
    /// The store's file stays.
    SKIP,
    /// The store's file becomes an earlier version.
    REPLACE,
    /// The store's file stays, and the snapshot's gets a name beside it.
    RENAME
  }

  /// What to do with the files that are not simply missing.
  ///
  /// @param skipMoved whether a file that lives under another name does not get its old name back
  public record Choices(OnDifference differing, boolean skipMoved) {}

  /// Files that go from a snapshot into the running store.
  ///
  /// @param snapshot absent for the newest
  /// @param from a file or a folder in the snapshot
  /// @param names the files and folders in `from` that are meant; empty for all
  /// @param to what `from` is called in the store
  /// @param versions whether earlier versions come back too
  /// @param replace whether a file may be replaced for good, in a bucket without versions
  /// @param choices absent to replace, and to put moved files back too
  /// @param cutoff a [PreviewOperations.Cutoff]. Files that changed after it are kept and reported.
  ///   A dry run with a cutoff repeats a preview, so it doesn't check identical files for damage
  ///   again
  public record GetFiles(
      Optional<String> snapshot,
      String from,
      List<String> names,
      String to,
      boolean versions,
      boolean replace,
      boolean dryRun,
      Optional<Choices> choices,
      Optional<Long> cutoff) {
    public GetFiles(
        Optional<String> snapshot,
        String from,
        List<String> names,
        String to,
        boolean versions,
        boolean replace,
        boolean dryRun,
        Optional<Choices> choices) {
      this(snapshot, from, names, to, versions, replace, dryRun, choices, Optional.empty());
    }

    public GetFiles(
        Optional<String> snapshot,
        String from,
        List<String> names,
        String to,
        boolean versions,
        boolean replace,
        boolean dryRun) {
      this(snapshot, from, names, to, versions, replace, dryRun, Optional.empty());
    }
  }

  /// A request for a page of a folder.
  ///
  /// @param folder absent for the list of buckets
  /// @param after the last name of the page before
  /// @param find words as in [FindOperations.Find]. The page then has the matches at any depth,
  ///   named by their paths in the folder, and `after` is [SnapshotFolder#next]
  public record OfSnapshotFolder(
      String target,
      String snapshot,
      Optional<String> folder,
      Optional<String> after,
      Optional<String> find) {
    /// A request for what is directly in the folder.
    public OfSnapshotFolder(
        String target, String snapshot, Optional<String> folder, Optional<String> after) {
      this(target, snapshot, folder, after, Optional.empty());
    }
  }

  /// A file, or a folder, whose name ends with `/` and which has no size and no time.
  public record SnapshotEntry(
      String name, Optional<Long> sizeBytes, Optional<Long> createdMillis) {}

  /// A page of a folder, in the order of the keys.
  ///
  /// @param failures where the snapshot has lost names
  /// @param next where the next page begins, unless this is the last
  public record SnapshotFolder(
      SnapshotSummary snapshot,
      List<SnapshotEntry> entries,
      boolean last,
      List<String> failures,
      Optional<String> next) {
    /// A page that ends at its last entry.
    public SnapshotFolder(
        SnapshotSummary snapshot,
        List<SnapshotEntry> entries,
        boolean last,
        List<String> failures) {
      this(
          snapshot,
          entries,
          last,
          failures,
          last || entries.isEmpty() ? Optional.empty() : Optional.of(entries.getLast().name()));
    }
  }

  public static final Operation<OfSnapshotFolder, SnapshotFolder> LIST =
      Operation.of(
          "list-snapshot-folder",
          "GET /backup/files",
          ADMINISTRATOR,
          OfSnapshotFolder.class,
          SnapshotFolder.class,
          "Lists or searches a folder in a backup snapshot");

  static final List<Operation<?, ?>> ALL = List.of(LIST);

  private SnapshotFileOperations() {}
}
