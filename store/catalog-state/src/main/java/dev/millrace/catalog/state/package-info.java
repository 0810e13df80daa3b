/// The catalog's state machine. It is deterministic and single-threaded, and uses no I/O, clock or
/// randomness, so every replica reaches the same state.
///
/// Start with `CatalogCore`, which executes one log entry at a time. For each command, `Sessions`
/// filters out duplicates, `CommandDecider` reads the tables and yields `CatalogRecord`s or
/// refuses, and `RecordApplier` applies those records to an `Overlay`. The whole entry is then
/// written atomically to the `CatalogTables`. `Queries` serves reads, and `Table` and `Keys`
/// describe the layout. Any change in behaviour must depend on the entry's feature format, so that
/// old entries replay exactly as before.
@NullMarked
package dev.millrace.catalog.state;

import org.jspecify.annotations.NullMarked;
