/// Cleans the rows of a table: checks and sorts them, removes duplicates, and passes each column to
/// its algorithm.
@NullMarked
package dev.millrace.analysis.table;

import org.jspecify.annotations.NullMarked;
