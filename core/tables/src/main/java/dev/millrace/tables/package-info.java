/// Reads CSV files and workbooks, detecting their compression, separator, title, headers, decimal
/// mark and date order. The title is any text above the header. Many of the files are recordings,
/// which are measurements that a medical device has logged over time, but this package knows
/// nothing about what the columns mean.
///
/// Start with `TableFile`, which opens a `Source` as `Rows`. `TableStart` separates the title and
/// header from the data, and `Table` then yields the rows under one list of columns. Queries and
/// previews use `TableHead` instead. `DecimalMark` and `DateOrder` infer how values are written. If
/// a file is ambiguous, the package asks the user by throwing `AmbiguousFileException`, and if it
/// is unreadable, it throws `UnreadableTableException`. `TextFile` decodes all text, also for
/// previews and settings.
@NullMarked
package dev.millrace.tables;

import org.jspecify.annotations.NullMarked;
