package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.model.Bucket;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import java.time.Duration;

/// A catalog wrapper for the chunk writers of a cluster. It caches bucket rows briefly, so that an
/// upload needs no query. Only the storage policy in a cached row is guaranteed to be current,
/// because policy changes and bucket deletions are acknowledged only after [#awaitExpiry].
/// Thread-safe.
public final class CachedBuckets implements Catalog {
  private static final Duration CACHE_LIFETIME = Duration.ofMillis(500);

  private final Catalog catalog;
  private final ExpiringCache<CatalogQuery.GetBucket, Bucket> rows;

  /// @param catalog the underlying catalog, which this wrapper doesn't close
  public CachedBuckets(Catalog catalog, Clock clock) {
    this.catalog = catalog;
    this.rows = new ExpiringCache<>(clock, CACHE_LIFETIME);
  }

  /// Waits until every bucket row that any node cached before this call has expired.
  public static void awaitExpiry() {
    Waits.pause("bucket", CACHE_LIFETIME);
  }

  @Override
  public <R> R execute(CatalogCommand<R> command) {
    return catalog.execute(command);
  }

  @Override
  @SuppressWarnings("unchecked") // the result of GetBucket is a Bucket
  public <R> R query(CatalogQuery<R> query) {
    return query instanceof CatalogQuery.GetBucket get
        ? (R) rows.get(get, catalog::query)
        : catalog.query(query);
  }

  @Override
  public void close() {}
}
