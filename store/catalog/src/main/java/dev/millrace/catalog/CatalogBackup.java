package dev.millrace.catalog;

import java.nio.file.Path;
import java.util.List;

/// Exports the data needed to restore a catalog: a checkpoint, and the log entries after it. The
/// caller decides where to store them. Thread-safe; calls block.
///
/// To keep a backup current, export a checkpoint, and then repeatedly request the entries since the
/// last stored entry. If the result is [Since.Gone], export a new checkpoint.
public interface CatalogBackup {
  /// An exported snapshot of the catalog's state after the log entry at `index`.
  ///
  /// @param files the names of the files in the export folder
  /// @param sizeBytes the total size of the files
  record Checkpoint(long index, List<String> files, long sizeBytes) {
    public Checkpoint {
      files = List.copyOf(files);
    }
  }

  /// An exported log entry.
  ///
  /// @param timeMillis the leader's clock when it created the entry, in milliseconds since 1970.
  ///   The clock may have been wrong or set back
  /// @param body the encoded entry, to be passed to a restore
  record Entry(long index, long timeMillis, dev.millrace.base.Bytes body) {}

  /// The result of requesting the log entries after an index.
  sealed interface Since {
    /// The entries in order, or an empty list if there are no new entries. Indexes may have gaps,
    /// because Raft's own entries carry no commands and are omitted.
    ///
    /// @param upTo the index to pass in the next request
    record Entries(List<Entry> entries, long upTo) implements Since {
      public Entries {
        entries = List.copyOf(entries);
      }
    }

    /// The requested entries have been purged from the log, so a new checkpoint is needed.
    record Gone() implements Since {}
  }

  /// Returns the log's current lineage, which identifies one history of the log. A restore or a
  /// rebuild starts a new history that may reuse indexes, so it takes both a lineage and an index
  /// to identify a checkpoint or an entry.
  Lineage lineage();

  /// Writes a checkpoint of the current state to `folder`, which must not exist.
  ///
  /// @throws dev.millrace.base.MillraceException DISK_FULL, IO_ERROR, UNAVAILABLE
  Checkpoint exportCheckpoint(Path folder);

  /// Returns the committed entries after `index`, up to about `limitBytes`, but at least one if
  /// there is any. The entries that follow the returned ones stay in the log when the next
  /// checkpoint purges it, unless the disk is short of space or the caller is still behind the
  /// previous checkpoint.
  ///
  /// @throws dev.millrace.base.MillraceException UNAVAILABLE, IO_ERROR
  Since entriesSince(long index, long limitBytes);

  /// Returns the total size of the commands executed since the catalog was opened. Checkpoints
  /// purge the log, so the faster this grows, the more often a backup must fetch entries.
  long executedBytes();
}
