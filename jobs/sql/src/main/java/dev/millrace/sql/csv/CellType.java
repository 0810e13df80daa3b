package dev.millrace.sql.csv;

/// The types that a column of a CSV file can have.
enum CellType {
  /// The type of a column that has no values. It is compatible with every other type.
  UNKNOWN,
  BOOLEAN,
  BIGINT,
  DOUBLE,
  DATE,
  TIME,
  TIMESTAMP,
  TIMESTAMPTZ,
  VARCHAR;

  /// Returns the narrowest type that can hold the values of both types. For example, `DATE` and
  /// `TIMESTAMP` give `TIMESTAMP`. Mixing values with and without a time zone gives `VARCHAR`.
  CellType commonType(CellType other) {
    if (this == other || other == UNKNOWN) {
      return this;
    }
    if (this == UNKNOWN) {
      return other;
    }
    if (numeric() && other.numeric()) {
      return DOUBLE;
    }
    return hasDate() && other.hasDate() && this != TIMESTAMPTZ && other != TIMESTAMPTZ
        ? TIMESTAMP
        : VARCHAR;
  }

  boolean numeric() {
    return this == BIGINT || this == DOUBLE;
  }

  boolean hasDate() {
    return this == DATE || this == TIMESTAMP || this == TIMESTAMPTZ;
  }

  String sql() {
    return (this == UNKNOWN ? VARCHAR : this).name();
  }
}
