package dev.millrace.backup.format;

import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.wire.crypto.MasterKeys;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A backup of a store at one point in time, as stored in its JSON file. The data itself is stored
/// as *blobs*, which snapshots share. The three lists contain the ids of *pages*, and each page is
/// a list of blob ids.
///
/// @param id an eight-digit number, a hyphen and a random part. The numbers determine the order,
///   regardless of clocks
/// @param featureFormat the store's format version, in which the catalog rows are encoded
/// @param masterKeys the text of the store's key file
/// @param general the pages of the catalog rows that aren't file versions
/// @param versions the pages of the catalog rows of file versions
/// @param chunks the pages of the chunks that hold file contents
/// @param settings the settings that govern stored data, by their keys in `millrace.toml`
/// @param foreignErasures the erasures (permanent removals of files) that the target knew about
///   when the snapshot was created, but the store didn't. They don't apply to this snapshot
public record Snapshot(
    String id,
    long createdMillis,
    int featureFormat,
    String masterKeys,
    Totals totals,
    List<String> general,
    List<String> versions,
    List<String> chunks,
    Map<String, String> settings,
    Optional<String> foreignErasures) {

  /// The totals that are shown in a [SnapshotSummary].
  ///
  /// @param versions the number of file versions, excluding delete markers and system buckets
  /// @param sizeBytes the total size of those versions
  /// @param addedBytes the bytes that the run had written to the target before the snapshot's own
  ///   file, including second copies
  /// @param missingChunks the number of chunks that the target lacked and the store couldn't read
  public record Totals(long versions, long sizeBytes, long addedBytes, long missingChunks) {}

  public MasterKeys keys() {
    return MasterKeys.ofText(masterKeys, "master keys of snapshot " + id, new SecureRandom());
  }

  public SnapshotSummary summary(String target) {
    return summary(target, 0);
  }

  /// Returns the summary of this snapshot at a target.
  ///
  /// @param absentParts how many of the snapshot's pages, rows and chunks the target is known to
  ///   lack
  SnapshotSummary summary(String target, long absentParts) {
    return new SnapshotSummary(
        id,
        target,
        createdMillis,
        totals.versions,
        totals.sizeBytes,
        totals.addedBytes,
        Math.max(totals.missingChunks, absentParts));
  }

  /// The figures for the report of a backup or a restore.
  public Map<String, Long> figures() {
    return Map.of(
        "createdMillis",
        createdMillis,
        "versions",
        totals.versions,
        "sizeBytes",
        totals.sizeBytes,
        "addedBytes",
        totals.addedBytes);
  }

  /// The pages of all three lists.
  public List<String> pages() {
    return Stream.of(general, versions, chunks).flatMap(List::stream).toList();
  }

  /// Omits the keys, which are secret.
  @Override
  public String toString() {
    return "Snapshot[" + id + "]";
  }
}
