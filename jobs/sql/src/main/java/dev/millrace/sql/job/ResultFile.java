package dev.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.millrace.sql.Column;
import dev.millrace.sql.Query;
import dev.millrace.sql.ResultFormat;
import dev.millrace.sql.ResultTable;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.engine.Engine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Writes a query's result to a scratch file in the sandboxed DuckDB process, and then copies that
/// file to the task's output. Nothing is output until the query has succeeded.
final class ResultFile {
  private static final String PATH = Engine.SCRATCH + "result";

  /// Matches the start of a cell that a spreadsheet would evaluate as a formula.
  private static final String FORMULA = "^[-=+@\\t\\r]";

  /// Matches a 128-bit integer type in group 1. It also matches quoted names, only so that a search
  /// skips over them.
  private static final Pattern HUGEINT_TYPE =
      Pattern.compile("\"[^\"]*\"|'[^']*'|\\b(U?HUGEINT)(?![\\w ])");

  private final Query query;
  private final Engine engine;
  private List<Column> columns = List.of();

  ResultFile(Query query, Engine engine) {
    this.query = query;
    this.engine = engine;
  }

  /// Runs the query, and writes its result to the scratch file. Columns are selected by position:
  /// `#1` is DuckDB's name for the first one.
  void compute(String statement) throws IOException {
    String rows = "(" + statement + ")";
    columns = engine.describe(rows);
    String cells =
        IntStream.range(0, columns.size())
            .mapToObj(i -> cell("#" + (i + 1), columns.get(i)) + " AS " + heading(columns.get(i)))
            .collect(joining(", "));
    // The `TABLE` format shows only the first rows. One extra row tells the reader that more exist.
    String limit =
        query.format() == ResultFormat.TABLE
            ? " LIMIT " + (ResultTable.maxRows(columns.size()) + 1)
            : "";
    engine.execute(
        "COPY (SELECT %s FROM %s%s) TO '%s' (%s)".formatted(cells, rows, limit, PATH, options()));
  }

  /// Copies the result to the output. The `TABLE` format is CSV that begins with a line of column
  /// names and a line of column types.
  void copyTo(OutputStream output) throws IOException {
    if (query.format() == ResultFormat.TABLE) {
      output.write((line(Column::name) + line(Column::type)).getBytes(UTF_8));
    }
    if (forSpreadsheet()
        && (query.format() == ResultFormat.CSV || query.format() == ResultFormat.TSV)) {
      // Excel reads a file without a byte order mark in the system's legacy encoding.
      output.write("\uFEFF".getBytes(UTF_8));
    }
    engine.read(PATH, output);
  }

  /// Formats a CSV header line. CSV quotes a cell the same way that SQL quotes an identifier.
  private String line(Function<Column, String> cell) {
    return columns.stream().map(cell).map(SqlQuotes::identifier).collect(joining(",", "", "\n"));
  }

  private String options() {
    return switch (query.format()) {
      case CSV -> "FORMAT csv, HEADER true";
      case TSV -> "FORMAT csv, HEADER true, DELIMITER '\t'";
      case JSON -> "FORMAT json, ARRAY true";
      case JSONL -> "FORMAT json";
      case PARQUET -> "FORMAT parquet";
      case TABLE -> "FORMAT csv, HEADER false";
    };
  }

  private boolean forSpreadsheet() {
    return query.flags().contains(Query.SPREADSHEET);
  }

  private String heading(Column column) {
    return SqlQuotes.identifier(
        forSpreadsheet() ? column.name().replaceFirst(FORMULA, "'$0") : column.name());
  }

  /// Returns the SQL expression that prepares a column for the result format. In the templates, `$`
  /// stands for `value`.
  private String cell(String value, Column column) {
    String template =
        switch (query.format()) {
          // For a spreadsheet, put an apostrophe before text that would be taken for a formula.
          case CSV, TSV ->
              forSpreadsheet() && !column.numeric()
                  ? "regexp_replace($::VARCHAR, '" + FORMULA + "', '''\\0')"
                  : "$";
          // JSON has no numbers for NaN and infinity.
          case JSON, JSONL ->
              column.type().matches("DOUBLE|FLOAT")
                  ? "if(isfinite($), to_json($), to_json($::VARCHAR))"
                  : "$";
          case PARQUET -> "$";
          case TABLE ->
              "if(length($::VARCHAR) > %1$d, left($::VARCHAR, %1$d) || '…', $::VARCHAR)"
                  .formatted(ResultTable.CELL_CHARS);
        };
    return template.replace(
        "$", query.format() == ResultFormat.PARQUET ? castHugeIntToDecimal(value, column) : value);
  }

  /// Casts 128-bit integers, such as sums, to DECIMAL. DuckDB would otherwise write them to Parquet
  /// as DOUBLE, which loses digits.
  private static String castHugeIntToDecimal(String value, Column column) {
    String type =
        HUGEINT_TYPE
            .matcher(column.type())
            .replaceAll(found -> found.group(1) == null ? "$0" : "DECIMAL(38, 0)");
    return type.equals(column.type()) ? value : value + "::" + type;
  }
}
