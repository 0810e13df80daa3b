package dev.millrace.backup.snapshot;

import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import java.util.Optional;

/// A backup snapshot, and how much of it the backup target still has.
///
/// @param summary the summary as it was written; empty if the snapshot's file can't be read
/// @param absentParts the number of pages, rows and chunks that the target can't supply, including
///   those that it never received. An unreadable page or snapshot file counts as one part, because
///   its contents are unknown
/// @param traced whether all the snapshot's pages (its lists of rows and chunks) were read, so that
///   all its parts are known
public record SnapshotState(
    String id, Optional<SnapshotSummary> summary, long absentParts, boolean traced) {

  /// Whether the snapshot has lost parts since it was written. `missingChunks()` counts the chunks
  /// that the store had already lost at the time of the backup, so those aren't damage.
  public boolean damaged() {
    return !traced || absentParts > summary.orElseThrow().missingChunks();
  }

  /// Returns whether the whole store can be restored from the snapshot.
  public boolean complete() {
    return !damaged() && summary.orElseThrow().missingChunks() == 0;
  }
}
