/// Reads a snapshot back, either as a whole store or as individual files.
///
/// Start with `StoreRestore`. It loads the rows into a new catalog with `SnapshotCatalog`, lets
/// `RestoredState` pause the store, repeat erasures and suspend access, and copies the data with
/// `ChunkRestore`. `SnapshotFiles` reads individual files without a store. Neither way may bring
/// back an erased file.
@NullMarked
package dev.millrace.backup.restore;

import org.jspecify.annotations.NullMarked;
