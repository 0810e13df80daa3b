package dev.millrace.testkit;

import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.net.Catalog;
import dev.millrace.net.CatalogMaster;
import java.time.Duration;

/// A master that always leads.
record OnlyMaster(Catalog tables) implements CatalogMaster {
  @Override
  public <R> R execute(CommandId id, CatalogCommand<R> command, Duration atMost) {
    return tables.execute(command);
  }

  @Override
  public <R> R query(CatalogQuery<R> query) {
    return tables.query(query);
  }

  @Override
  public void close() {}
}
