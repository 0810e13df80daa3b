package dev.millrace.sql;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;

/// Puts any text into a statement.
public final class SqlQuotes {
  private SqlQuotes() {}

  public static String string(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// A list of files, in whose names DuckDB finds no wildcards.
  public static String files(Stream<String> paths) {
    return paths
        .map(path -> string(path.replaceAll("[*?\\[]", "[$0]")))
        .collect(joining(", ", "[", "]"));
  }
}
