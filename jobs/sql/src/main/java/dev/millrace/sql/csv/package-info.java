/// Decides how CSV files are read, so that DuckDB guesses nothing.
@NullMarked
package dev.millrace.sql.csv;

import org.jspecify.annotations.NullMarked;
