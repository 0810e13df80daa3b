package dev.millrace.catalog.raft;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.CatalogBackup;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.state.EntryCodec;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;

/// Builds a fresh catalog folder from a checkpoint and the log entries after it.
public final class CatalogRestore {
  private CatalogRestore() {}

  /// The parameters of a restore.
  ///
  /// @param checkpoint a folder written by [CatalogBackup#exportCheckpoint]
  /// @param throughIndex the index of the last entry to execute, if the entries reach that far
  /// @param life the new catalog's generation number, which increases with each restore or rebuild
  ///   (see `Lineage`). It must be higher than that of every other catalog or catalog copy in this
  ///   node's data directory
  public record Order(Path checkpoint, long throughIndex, long life) {}

  /// The result of a restore.
  ///
  /// @param lastIndex the last applied index in the old log
  /// @param lastMillis the timestamp of the last entry executed, or 0 if none was
  /// @param entries the number of entries executed after the checkpoint
  public record Restored(long lastIndex, long lastMillis, long entries) {}

  /// Restores into the configured folder, which must not contain a catalog.
  ///
  /// @param entries the log entries in index order. Entries that the checkpoint already includes
  ///   are skipped
  /// @throws MillraceException CORRUPT_CATALOG if the checkpoint is damaged, or CORRUPT_LOG if an
  ///   entry is damaged or out of order. Also INVALID_ARGUMENT, DISK_FULL and IO_ERROR
  public static Restored restore(
      CatalogConfig config, Order order, Iterator<CatalogBackup.Entry> entries) {
    try (FolderLock _ = FolderLock.take(config.folder());
        OfflineCatalog catalog = OfflineCatalog.begin(config, Optional.of(order.checkpoint()))) {
      long lastIndex = -1;
      long lastMillis = 0;
      long executed = 0;
      while (entries.hasNext()) {
        CatalogBackup.Entry entry = entries.next();
        if (entry.index() <= lastIndex) {
          throw new MillraceException(
              ErrorCode.CORRUPT_LOG,
              "catalog backup: entry %s comes after entry %s: give the entries in order"
                  .formatted(entry.index(), lastIndex));
        }
        lastIndex = entry.index();
        if (entry.index() <= catalog.appliedIndex()) {
          continue;
        }
        if (entry.index() > order.throughIndex()) {
          break;
        }
        catalog.apply(entry.index(), EntryCodec.read(entry.body().toArray()));
        lastMillis = entry.timeMillis();
        executed++;
      }
      return new Restored(catalog.finish(order.life()), lastMillis, executed);
    }
  }
}
