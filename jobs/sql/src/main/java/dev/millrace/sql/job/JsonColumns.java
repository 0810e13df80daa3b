package dev.millrace.sql.job;

import dev.millrace.sql.Column;
import dev.millrace.sql.SqlQuotes;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// Checks the types that DuckDB has chosen for the fields of JSON files. Pure.
final class JsonColumns {
  private JsonColumns() {}

  /// The cells to select. DuckDB takes `25-03-26` for a day of the year 25, so such a date stops a
  /// query that uses it. Only the first day of the year 1 passes, which programs write for "never".
  static String checked(List<Column> columns, Consumer<String> notes) {
    var cells = new StringJoiner(", ");
    for (Column column : columns) {
      String name = SqlQuotes.identifier(column.name());
      if (column.type().equals("JSON")) {
        notes.accept(
            "column %s stays JSON, because its values have no common type: %s->>'$' gives their text"
                .formatted(column.name(), name));
      }
      String doubt =
          "column %s has years of two digits: give their order, as in read_json('mr://…', dateformat = '%%d-%%m-%%y')"
              .formatted(column.name());
      cells.add(
          column.type().matches("DATE|TIMESTAMP[A-Z ]*")
              ? "CASE WHEN %1$s::DATE BETWEEN '0001-01-02' AND '0099-12-31' THEN error(%2$s) ELSE %1$s END AS %1$s"
                  .formatted(name, SqlQuotes.string(doubt))
              : name);
    }
    return cells.toString();
  }
}
