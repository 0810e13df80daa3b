package dev.millrace.sql.plan;

import java.util.Set;

/// One place in a statement that uses the values of some columns together, such as both sides of a
/// join condition.
public record ColumnUse(Usage usage, Set<Origin> columns) {
  /// A column of one of the query's file tables.
  ///
  /// @param table the file name, folder or pattern, as written in the query
  /// @param column the column's name in lower case
  public record Origin(String table, String column) {}
}
