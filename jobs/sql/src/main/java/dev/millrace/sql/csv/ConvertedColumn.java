package dev.millrace.sql.csv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.sql.Column;
import dev.millrace.sql.ColumnCheck;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.engine.Engine;
import dev.millrace.tables.UnreadableTableException;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// A column of Parquet or JSON files that the user has asked to read as numbers or dates. Its
/// distinct values are surveyed and converted like the cells of a CSV file, and the query looks
/// each row's value up in the result.
///
/// @param sql the expression for the converted value
public record ConvertedColumn(String sql, List<String> notes, List<ColumnCheck> checks) {
  /// Limits the size of the distinct values, which are held in memory.
  private static final long MAX_BYTES = 32 * ByteUnits.MIB;

  /// Whether a column needs to be converted for the answer `column.NAME=type`.
  public static boolean isNeeded(Column column, String type) {
    return TextColumn.isText(column)
        ? !type.equals("text")
        : type.equals("date") && column.numeric();
  }

  /// Converts a column.
  ///
  /// @param file a file of the table to which the answer applies
  /// @param rows the query for the table's rows
  /// @param scratch an unused name for scratch files
  public static ConvertedColumn of(
      Engine engine, AnsweredFile file, Column column, String rows, String scratch)
      throws IOException {
    String key =
        "regexp_replace(left(%s, %d), '[\\t\\r\\n]', ' ', 'g')"
            .formatted(TextColumn.text(column), CellTally.MAX_VALUE_CHARS);
    String cells = distinct(engine, "SELECT DISTINCT %s k FROM (%s)".formatted(key, rows), scratch);
    if (cells.length() > MAX_BYTES) {
      throw new UnreadableTableException(
          file.name(),
          "column " + column.name() + " has too many different values to convert",
          "remove the answer, and convert it in the query with try_cast or strptime");
    }
    var survey = new ColumnSurvey(file, column.name());
    cells.lines().forEach(cell -> survey.add(/* line= */ 0, cell));
    ColumnFormat format =
        survey.decide(
            new NumberSurvey.Marks(Set.of(), /* inFileMayBeLists= */ false, Set.of(), Set.of()));
    var evidence =
        new CsvChecks(
            new TableColumn(column.name(), format.type(), 1, /* mixed= */ false, format.question()),
            /* files= */ List.of(),
            List.of(survey.tally()));
    Optional<String> question = evidence.withUnitsChecked().question();
    if (question.isPresent()) {
      return new ConvertedColumn(
          "(CASE WHEN %s IS NOT NULL THEN %s END)::%s"
              .formatted(key, SqlQuotes.raiseQuestion(question.get()), format.type().sql()),
          List.of(),
          List.of());
    }
    engine.write(
        scratch + ".tsv",
        out -> {
          var text = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
          text.write("k\tv\n");
          for (var each = cells.lines().iterator(); each.hasNext(); ) {
            String cell = each.next();
            text.write(
                cell + "\t" + Objects.toString(format.convert(cell, format.type()), "") + "\n");
          }
          text.flush();
        });
    return new ConvertedColumn(
        "(SELECT any_value(\"$v\") FROM read_csv('%s.tsv', auto_detect = false, header = true, delim = '\t', quote = '', escape = '', columns = {'$k': 'VARCHAR', '$v': '%s'}) WHERE \"$k\" = %s)"
            .formatted(scratch, format.type().sql(), key),
        format.notes().stream()
            .map(note -> "%s: column %s: %s".formatted(file.name(), column.name(), note))
            .toList(),
        evidence.offsetChecks());
  }

  /// Returns the values of a query's column `k`, one in each line, or the first of them if they are
  /// too many.
  private static String distinct(Engine engine, String query, String scratch) throws IOException {
    engine.execute(
        "COPY (SELECT encode(k || chr(10)) FROM (%s) WHERE k <> '' QUALIFY sum(length(k) + 1) OVER (ORDER BY k) <= %d ORDER BY k) TO '%s' (FORMAT blob)"
            .formatted(query, MAX_BYTES + 2 * CellTally.MAX_VALUE_CHARS, scratch));
    var bytes = new ByteArrayOutputStream();
    engine.read(scratch, bytes);
    return bytes.toString(UTF_8);
  }
}
