package dev.millrace.catalog.raft;

import dev.millrace.base.Id128;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.Lineage;
import dev.millrace.catalog.state.CatalogCore;
import dev.millrace.catalog.state.EntryCodec;
import dev.millrace.catalog.state.Queries;
import dev.millrace.catalog.state.RowImport;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.util.List;
import java.util.Optional;

/// Builds a catalog folder from exported rows. Until [#finish], commands are executed without a
/// log, and nothing is durable. As with any catalog, commands and queries may come from several
/// threads.
public final class CatalogImport implements Catalog {

  private final CatalogConfig config;
  private final OfflineCatalog catalog;
  private final RowImport rows;

  /// Starts an import into the configured folder, which must not contain a catalog.
  public CatalogImport(CatalogConfig config) {
    this.config = config;
    this.catalog = OfflineCatalog.begin(config, Optional.empty());
    this.rows = new RowImport(catalog.tables());
  }

  public RowImport rows() {
    return rows;
  }

  @Override
  @SuppressWarnings("unchecked") // a command's result has the type that the command declares
  public synchronized <R> R execute(CatalogCommand<R> command) {
    var entry =
        new EntryCodec.Entry(
            config.clock().currentMillis(), List.of(command), List.of(), EntryCodec.FORMAT);
    return switch (catalog.apply(catalog.appliedIndex() + 1, entry).getFirst()) {
      case CatalogCore.Outcome.Executed executed -> (R) executed.result();
      case CatalogCore.Outcome.Refused refused -> throw refused.failure();
    };
  }

  @Override
  public <R> R query(CatalogQuery<R> query) {
    return new Queries(catalog.tables()).execute(query);
  }

  /// Returns an id that sorts no earlier than any imported version or job id.
  public Id128 lastId() {
    return CatalogCore.lastId(catalog.tables());
  }

  /// Makes the folder a durable catalog with a new identity.
  public void finish() {
    catalog.finish(Lineage.FIRST_LIFE);
  }

  @Override
  public void close() {
    catalog.close();
  }
}
