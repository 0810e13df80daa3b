/// Backs the catalog up into the volumes, and recovers it if it is lost or damaged.
///
/// Start with `CatalogCopier`, which stores checkpoints and log entries as files, and
/// `CatalogRecovery`, which restores from them. A restore has no catalog to look those files up in,
/// so `ChunkScan` reads the chunks' recovery headers, `VersionSalvage` reassembles the files, and
/// `CopyHistory` picks a checkpoint and the log entries after it. In a cluster, `ClusterCopies`
/// first gathers the chunks from the nodes. If there is no copy, `CatalogFromChunks` rebuilds what
/// it can from the headers alone. `CatalogRollback` undoes a restore or a rebuild.
///
/// A new catalog is built next to the old catalog, and replaces it only when complete. It always
/// starts a new history of the log (a `Lineage`), and the recorded erasures are applied to it, so
/// that erased files don't come back.
@NullMarked
package dev.millrace.recovery;

import org.jspecify.annotations.NullMarked;
