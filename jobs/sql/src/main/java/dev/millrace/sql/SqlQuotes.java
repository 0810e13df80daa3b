package dev.millrace.sql;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;

/// Puts any text into a statement.
public final class SqlQuotes {
  /// Begins the text of an error that Millrace's own SQL raises to ask how to read a file.
  public static final String QUESTION = "millrace asks: ";

  private SqlQuotes() {}

  /// An expression that stops the query with a question.
  public static String ask(String question) {
    return "error(" + string(QUESTION + question) + ")";
  }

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
