package dev.millrace.sql.job;

import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.csv.MixedColumn;
import dev.millrace.sql.engine.Engine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Traces a query's type error to the cell that made a column text (see [MixedColumn]). Not
/// thread-safe.
///
/// A failed conversion quotes the value, which identifies the cell. An error such as `sum(VARCHAR)`
/// mentions no column, so each mixed column in turn is given the type of its other cells, and the
/// statement is bound again. The column is at fault if that removes the error. An error such as
/// `year(BIGINT)` is traced to a column of a spreadsheet's date numbers in the same way.
final class MixedColumnErrors {
  /// Limits how often a failed statement is bound again.
  private static final int MAX_TRIALS = 20;

  /// A trial change of one column's type.
  private record Conversion(String view, String column, String type) {}

  private record Suspect(String view, MixedColumn column) {
    boolean isNamedIn(String statement) {
      return MixedColumnErrors.isNamedIn(statement, column.name());
    }

    Conversion conversion() {
      return new Conversion(view, column.name(), column.type());
    }

    String explain() {
      return column.explain(column.outliers().getFirst());
    }
  }

  private final Engine engine;
  private final Map<String, String> queriesByView = new LinkedHashMap<>();
  private final List<Suspect> suspects = new ArrayList<>();
  private final Map<Conversion, String> dateQuestions = new LinkedHashMap<>();

  MixedColumnErrors(Engine engine) {
    this.engine = engine;
  }

  /// Registers one of the query's views, which is defined by the query `rows`.
  void add(String view, String rows) {
    queriesByView.put(view, rows);
  }

  /// Registers the columns of a view that may cause a type error.
  ///
  /// @param dateNumbers the question about each column that may hold date numbers, by its name
  void addSuspects(String view, List<MixedColumn> columns, Map<String, String> dateNumbers) {
    columns.forEach(column -> suspects.add(new Suspect(view, column)));
    dateNumbers.forEach(
        (column, question) -> dateQuestions.put(new Conversion(view, column, "DATE"), question));
  }

  /// Returns the question about date numbers, if reading a column as dates would remove the error.
  Optional<String> dateQuestion(String message, String statement) throws IOException {
    if (dateQuestions.isEmpty() || !isNumberError(message)) {
      return Optional.empty();
    }
    Optional<String> before = bindError(statement, Optional.empty());
    for (var suspect : dateQuestions.entrySet().stream().limit(MAX_TRIALS).toList()) {
      Optional<String> after = bindError(statement, Optional.of(suspect.getKey()));
      // Another error about a number means that the binder has moved on to a second such column.
      boolean helps =
          !after.equals(before) && after.map(MixedColumnErrors::isNumberError).orElse(true);
      // A statement that depends on earlier ones can't be bound again.
      if (before.filter(MixedColumnErrors::isNumberError).isPresent()
          ? helps
          : isNamedIn(statement, suspect.getKey().column())) {
        return Optional.of(suspect.getValue());
      }
    }
    return Optional.empty();
  }

  /// Whether the binder has found a number where it may have expected a date.
  private static boolean isNumberError(String message) {
    return message.startsWith("Binder Error: ")
        && firstLine(message).matches(".*(?:BIGINT|DOUBLE).*")
        && message.matches("(?s).*(?:DATE|TIMESTAMP|INTERVAL).*");
  }

  private static boolean isNamedIn(String statement, String column) {
    return statement.toLowerCase(Locale.ROOT).contains(column.toLowerCase(Locale.ROOT));
  }

  /// Returns the explanation and remedy, or empty if no mixed column caused the error.
  ///
  /// @param message DuckDB's message, beginning with the error class
  /// @param statement the statement that failed. Its transaction must still be open
  Optional<String> explain(String message, String statement) throws IOException {
    String reason = firstLine(message);
    // Of several candidates, prefer the column that DuckDB names, then those that the query names.
    List<Suspect> likeliestFirst =
        suspects.stream()
            .sorted(
                Comparator.<Suspect, Boolean>comparing(
                        it -> !reason.endsWith("source column " + it.column().name()))
                    .thenComparing(it -> !it.isNamedIn(statement)))
            .toList();
    if (reason.startsWith("Conversion Error: ")) {
      return likeliestFirst.stream()
          .map(Suspect::column)
          .flatMap(column ->
              column.outliers().stream().filter(it -> it.isQuotedIn(reason)).map(column::explain))
          .findFirst();
    }
    if (suspects.isEmpty() || !isTextError(message)) {
      return Optional.empty();
    }
    Optional<String> before = bindError(statement, Optional.empty());
    if (before.filter(MixedColumnErrors::isTextError).isEmpty()) {
      // The statement depends on earlier ones, which may be too costly to repeat.
      return suspects.stream()
          .filter(it -> it.isNamedIn(statement))
          .map(Suspect::explain)
          .findFirst();
    }
    for (Suspect suspect : likeliestFirst.stream().limit(MAX_TRIALS).toList()) {
      Optional<String> after = bindError(statement, Optional.of(suspect.conversion()));
      // Another error about text means that the binder has moved on to a second text column.
      if (!after.equals(before) && after.map(MixedColumnErrors::isTextError).orElse(true)) {
        return Optional.of(suspect.explain());
      }
    }
    return Optional.empty();
  }

  static boolean isTextError(String message) {
    return message.startsWith("Binder Error: ") && firstLine(message).contains("VARCHAR");
  }

  private static String firstLine(String message) {
    return message.lines().findFirst().orElse("");
  }

  /// Binds the statement without running it, and returns the error. A failure aborts the
  /// transaction that holds the views, so they are first recreated in a new one.
  ///
  /// @param converted the column to give another type
  private Optional<String> bindError(String statement, Optional<Conversion> converted)
      throws IOException {
    try {
      engine.execute("ROLLBACK");
      engine.execute("BEGIN");
      for (Map.Entry<String, String> view : queriesByView.entrySet()) {
        String columns =
            converted
                .filter(it -> it.view().equals(view.getKey()))
                .map(it ->
                    "* REPLACE (try_cast(%1$s AS %2$s) AS %1$s)"
                        .formatted(SqlQuotes.identifier(it.column()), it.type()))
                .orElse("*");
        engine.execute(
            "CREATE VIEW %s AS SELECT %s FROM (%s)"
                .formatted(view.getKey(), columns, view.getValue()));
      }
      engine.execute("EXPLAIN " + statement);
      return Optional.empty();
    } catch (Engine.Failure e) {
      return Optional.of(EngineErrors.unwrapped(e));
    }
  }
}
