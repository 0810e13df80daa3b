package dev.millrace.sql;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;

/// Quotes strings, identifiers and file lists so that they can be embedded safely in a SQL
/// statement.
public final class SqlQuotes {
  /// The prefix of an error that Millrace's generated SQL raises to ask the user how to read a
  /// file.
  public static final String QUESTION = "millrace asks: ";

  private SqlQuotes() {}

  /// Returns a SQL expression that stops the query with a question for the user.
  public static String raiseQuestion(String question) {
    return "error(" + string(QUESTION + question) + ")";
  }

  public static String string(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Returns a SQL list of file paths, escaped so that DuckDB does not expand wildcards in them.
  public static String files(Stream<String> paths) {
    return paths
        .map(path -> string(path.replaceAll("[*?\\[]", "[$0]")))
        .collect(joining(", ", "[", "]"));
  }
}
