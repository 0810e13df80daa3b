package dev.millrace.catalog.raft;

import dev.millrace.base.MillraceException;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.state.CatalogCore.Outcome;
import dev.millrace.catalog.state.EntryCodec;
import dev.millrace.model.catalog.CatalogCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Builds a new catalog from data found elsewhere, when the old catalog is lost (`millrace catalog
/// rebuild`). The caller adds commands that create buckets (`CatalogCommand.CreateBucket`), volumes
/// (`CreateVolume`, in numerical order) and versions (`ImportVersion`, oldest first for each key).
/// Closing without calling [#finish] leaves no catalog. Not thread-safe.
public final class CatalogRebuild implements AutoCloseable {
  private static final int COMMANDS_PER_ENTRY = 1000;

  private final CatalogConfig config;
  private final FolderLock lock;
  private final OfflineCatalog catalog;
  private final List<CatalogCommand<?>> waiting = new ArrayList<>();
  private final List<MillraceException> refused = new ArrayList<>();
  private long newestMillis; // The newest imported version's time. No log entry may be older.

  /// Starts a rebuild in the configured folder, which must not contain a catalog.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, HOME_IN_USE, DISK_FULL, IO_ERROR
  public CatalogRebuild(CatalogConfig config) {
    this.config = config;
    this.lock = FolderLock.take(config.folder());
    boolean started = false;
    try {
      this.catalog = OfflineCatalog.begin(config, Optional.empty());
      started = true;
    } finally {
      if (!started) {
        lock.close();
      }
    }
  }

  /// Queues a command to be executed later, as part of a batch.
  public void add(CatalogCommand<?> command) {
    if (command instanceof CatalogCommand.ImportVersion version) {
      newestMillis = Math.max(newestMillis, version.createdMillis());
    }
    waiting.add(command);
    if (waiting.size() == COMMANDS_PER_ENTRY) {
      execute();
    }
  }

  private void execute() {
    List<Outcome> outcomes =
        catalog.apply(
            catalog.appliedIndex() + 1,
            new EntryCodec.Entry(
                Math.max(config.clock().currentMillis(), newestMillis),
                waiting,
                List.of(),
                EntryCodec.FORMAT));
    for (Outcome outcome : outcomes) {
      if (outcome instanceof Outcome.Refused refusal) {
        refused.add(new MillraceException(refusal.code(), refusal.message()));
      }
    }
    waiting.clear();
  }

  /// Executes the queued commands, and turns the folder into a usable catalog.
  ///
  /// @param generation the new catalog's generation number, which increases with each restore or
  ///   rebuild (see `Lineage`). It must be higher than that of every other catalog or catalog copy
  ///   in this node's data directory
  /// @return the error for each command that was refused
  public List<MillraceException> finish(long generation) {
    execute();
    catalog.finish(generation);
    return List.copyOf(refused);
  }

  @Override
  public void close() {
    catalog.close();
    lock.close();
  }
}
