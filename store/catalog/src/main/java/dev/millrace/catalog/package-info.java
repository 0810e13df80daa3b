/// The catalog, which stores all of Millrace's metadata in a Raft-replicated state machine.
///
/// Most code uses the catalog only through the `net.Catalog` interface. This package holds the
/// types `CatalogConfig` to open a catalog, `CatalogBackup` to export it, and `Lineage` to tell its
/// history apart from that of a restored copy. For the implementation, start with `RaftCatalog` in
/// the `raft` package.
@NullMarked
package dev.millrace.catalog;

import org.jspecify.annotations.NullMarked;
