/// The `sql` instruction, which runs a query on a worker. Start with `QueryRun`.
///
/// `SqlCall` starts the sandboxed engine in a single task that receives all inputs. For each table
/// name in the query, `TableViews` selects the files (`TableFiles`, `DeltaLog`), reads them
/// according to their format, reconciles their types (`TypeUnion`), and creates a view. The
/// statements then run against these views. `ResultFile` holds the result in scratch space until
/// the query has succeeded, and `EngineErrors` translates failures. No value may change during
/// reading without a note or a question to the user.
@NullMarked
package dev.millrace.sql.job;

import org.jspecify.annotations.NullMarked;
