package dev.millrace.tables;

import java.util.Locale;

/// The caller's knowledge about likely column names, which helps to find a table's header. The
/// default methods assume nothing.
public interface HeaderHints {
  /// Whether this is a typical column name.
  default boolean expects(String name) {
    return false;
  }

  /// Whether this is the name of a measurement that the caller wants to read.
  default boolean isMeasurement(String name) {
    return false;
  }

  /// Whether a cell could belong to a row of units under the column names.
  default boolean isUnit(String cell) {
    return false;
  }

  /// Normalizes a name, so that different spellings of one column's name are equal.
  default String key(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
