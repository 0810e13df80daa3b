/// Cleans the rows of a table and passes the values to the algorithms. Start with `TableAnalysis`.
///
/// Once the layout is known, `RowReader` validates the rows in parallel, and `ReadingSort` orders
/// them by person and time in bounded memory. `ClockSteps` keeps apart the rows from before and
/// after a clock change, and `Duplicates` removes repeated rows. `CleanedRowSink` then writes
/// `cleaned.csv` and feeds the algorithms. Every input row is counted as kept, duplicate or
/// rejected, and `RowChangeLog` logs the individual rows and values that are dropped or changed.
@NullMarked
package dev.millrace.analysis.table;

import org.jspecify.annotations.NullMarked;
