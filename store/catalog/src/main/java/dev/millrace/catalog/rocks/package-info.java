/// Stores the catalog's tables in RocksDB. This is the only package that imports RocksDB.
///
/// Start with `RocksTables`. The state machine writes each entry's changes as one batch, and
/// queries read from snapshots. RocksDB's write-ahead log is disabled, so durability comes from the
/// Raft log, and each batch must also record the index of its entry.
@NullMarked
package dev.millrace.catalog.rocks;

import org.jspecify.annotations.NullMarked;
