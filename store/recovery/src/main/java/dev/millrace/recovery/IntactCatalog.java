package dev.millrace.recovery;

import dev.millrace.base.MillraceException;
import dev.millrace.catalog.CatalogConfig;
import dev.millrace.catalog.Lineage;
import dev.millrace.catalog.raft.CatalogFolder;
import dev.millrace.catalog.raft.RaftCatalog;
import dev.millrace.catalog.state.CatalogOnlyCounts;
import java.util.Optional;

/// A catalog that can be opened and has intact tables.
///
/// @param lineage identifies the history of the catalog's log
/// @param catalogOnlyCounts counts the data that only the catalog has, which a rebuild from the
///   chunks would lose
record IntactCatalog(Lineage lineage, CatalogOnlyCounts catalogOnlyCounts) {
  /// Opens the catalog, reads it completely, and closes it. The result is empty when the catalog is
  /// missing or damaged.
  ///
  /// @throws MillraceException ACCESS_DENIED, HOME_VERSION, CONFIGURATION, HOME_IN_USE: the catalog
  ///   may be intact, and a person must solve the problem
  static Optional<IntactCatalog> find(CatalogConfig config) {
    if (CatalogFolder.isMissingOrEmpty(config.folder())) {
      return Optional.empty();
    }
    try {
      Optional<Lineage> lineage = CatalogFolder.lineage(config.folder());
      if (lineage.isEmpty()) {
        return Optional.empty();
      }
      try (RaftCatalog catalog = RaftCatalog.open(config)) {
        catalog.verify();
        return Optional.of(
            new IntactCatalog(lineage.get(), catalog.read(CatalogOnlyCounts::count)));
      }
    } catch (MillraceException e) {
      return switch (e.code()) {
        case ACCESS_DENIED, HOME_VERSION, CONFIGURATION, HOME_IN_USE -> throw e;
        default -> Optional.empty();
      };
    }
  }
}
