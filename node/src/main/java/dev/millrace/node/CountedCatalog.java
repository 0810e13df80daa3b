package dev.millrace.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// Wraps the catalog to count this node's changes. The catalog copier, which periodically saves a
/// copy of the catalog in the store, uses the count to tell whether anything other than its own
/// commits has changed. When a standalone node shuts down, `blockChanges` rejects further changes,
/// except those that create or seal a volume. Closing this wrapper doesn't close the underlying
/// catalog. Thread-safe.
final class CountedCatalog implements Catalog {
  private final Catalog catalog;
  private final AtomicLong changes = new AtomicLong();
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  @GuardedBy("lock")
  private boolean changesBlocked;

  CountedCatalog(Catalog catalog) {
    this.catalog = catalog;
  }

  /// The number of changes since this object was created, including those with an unknown outcome.
  long changeCount() {
    return changes.get();
  }

  /// Waits for changes in progress and rejects all later ones, except volume commands. No version
  /// can be committed afterwards, so none will ever refer to a chunk that the catalog doesn't know
  /// at this point.
  void blockChanges() {
    lock.writeLock().lock();
    try {
      changesBlocked = true;
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    if (changesOnlyVolumes(command)) {
      return executeAndCount(command);
    }
    lock.readLock().lock();
    try {
      if (changesBlocked) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "node: it is shutting down: try again after it restarts");
      }
      return executeAndCount(command);
    } finally {
      lock.readLock().unlock();
    }
  }

  private <R> R executeAndCount(CatalogCommand<R> command) {
    boolean mayHaveChanged = true;
    try {
      return catalog.execute(command);
    } catch (MillraceException e) {
      mayHaveChanged = e.code() != ErrorCode.UNSUPPORTED; // Refused until an upgrade finishes.
      throw e;
    } finally {
      changes.addAndGet(mayHaveChanged ? 1 : 0);
    }
  }

  /// Returns whether a command changes only volumes. These commands refer to no chunk, and are
  /// needed to write any content, including the final copy of the catalog.
  private static boolean changesOnlyVolumes(CatalogCommand<?> command) {
    return command instanceof CatalogCommand.CreateVolume
        || command instanceof CatalogCommand.SealVolume;
  }

  @Override
  public <R> R query(CatalogQuery<R> query) {
    return catalog.query(query);
  }

  @Override
  public void close() {
    // The catalog is closed by its creator.
  }
}
