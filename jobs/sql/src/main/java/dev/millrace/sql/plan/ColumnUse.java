package dev.millrace.sql.plan;

import java.util.OptionalInt;
import java.util.Set;

/// One place in a statement that uses the values of some columns together, such as both sides of a
/// join condition.
///
/// @param numbers the constants of a [Usage#NUMBER_MATCH]
/// @param decimals the number of decimals to which such a test rounds text, if it does
public record ColumnUse(
    Usage usage, Set<Origin> columns, Set<Double> numbers, OptionalInt decimals) {
  public ColumnUse(Usage usage, Set<Origin> columns) {
    this(usage, columns, Set.of(), OptionalInt.empty());
  }

  /// A column of one of the query's file tables.
  ///
  /// @param table the file name, folder or pattern, as written in the query
  /// @param column the column's name in lower case
  public record Origin(String table, String column) {}
}
