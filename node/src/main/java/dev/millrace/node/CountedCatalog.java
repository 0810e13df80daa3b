package dev.millrace.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The catalog for the parts of this node. It counts the changes, so that the copier of the catalog
/// knows whether there are changes other than its own commits. It can be shut. It does not close
/// the underlying catalog. Thread-safe.
final class CountedCatalog implements Catalog {
  private final Catalog catalog;
  private final AtomicLong changes = new AtomicLong();
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  @GuardedBy("lock")
  private boolean shut;

  CountedCatalog(Catalog catalog) {
    this.catalog = catalog;
  }

  /// The number of changes since this object was created, including those with an unknown outcome.
  long changes() {
    return changes.get();
  }

  /// Waits for running changes, and refuses all later ones. Nothing can be committed after that, so
  /// no version will ever name a chunk that the catalog does not know then.
  void shut() {
    lock.writeLock().lock();
    try {
      shut = true;
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    if (ofVolumes(command)) {
      return count(command);
    }
    lock.readLock().lock();
    try {
      if (shut) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "node: it is shutting down: try again after it restarts");
      }
      return count(command);
    } finally {
      lock.readLock().unlock();
    }
  }

  private <R> R count(CatalogCommand<R> command) {
    boolean sent = true;
    try {
      return catalog.execute(command);
    } catch (MillraceException e) {
      sent = e.code() != ErrorCode.UNSUPPORTED; // It waits for the end of an upgrade.
      throw e;
    } finally {
      changes.addAndGet(sent ? 1 : 0);
    }
  }

  /// Whether a command only changes volumes. Writing content needs such commands, also for the last
  /// copy of the catalog. They name no chunk.
  private static boolean ofVolumes(CatalogCommand<?> command) {
    return command instanceof CatalogCommand.CreateVolume
        || command instanceof CatalogCommand.SealVolume;
  }

  @Override
  public <R> R query(CatalogQuery<R> query) {
    return catalog.query(query);
  }

  @Override
  public void close() {
    // the creator of the catalog closes it
  }
}
