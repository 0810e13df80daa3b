package dev.millrace.sql;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// How the result of a query is written.
public enum ResultFormat {
  CSV,
  TSV,
  /// An array with one object for each row.
  JSON,
  /// One object on each line.
  JSONL,
  PARQUET,
  /// The first rows and their column types, for display. See [ResultTable].
  TABLE;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<ResultFormat> of(String word) {
    return Stream.of(values()).filter(format -> format.word().equals(word)).findFirst();
  }

  /// Returns the format that a file name's extension implies.
  public static Optional<ResultFormat> ofFile(String name) {
    String ending = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return of(ending.equals("ndjson") ? "jsonl" : ending).filter(format -> format != TABLE);
  }
}
