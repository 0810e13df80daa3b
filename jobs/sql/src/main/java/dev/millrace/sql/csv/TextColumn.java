package dev.millrace.sql.csv;

import dev.millrace.base.Text;
import dev.millrace.sql.Answers;
import dev.millrace.sql.Column;
import dev.millrace.sql.ColumnCheck;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.engine.Engine;
import dev.millrace.sql.plan.Usage;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Rows;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Applies the CSV rule for text columns of mostly numbers to a text column of Parquet or JSON
/// files, which a converted CSV file often has. Such files aren't surveyed, so the column's first
/// values are fetched only when a query sorts it.
///
/// @param table the name of the table's view
public record TextColumn(Engine engine, String table, Column declared) implements ColumnCheck {
  private static final int SAMPLE_ROWS = 2000;

  /// Whether a column holds text. A JSON field with both numbers and strings is compared as text.
  public static boolean isText(Column column) {
    return column.type().equals("VARCHAR") || column.type().equals("JSON");
  }

  @Override
  public String column() {
    return declared.name();
  }

  /// The SQL for a cell's text.
  private String text() {
    String name = SqlQuotes.identifier(column());
    return declared.type().equals("JSON") ? "(" + name + "->>'$')" : name;
  }

  @Override
  public Set<Usage> usages() {
    return Set.of(Usage.ORDER);
  }

  @Override
  public Optional<String> question(List<ColumnCheck> together, ScanGuard guard) throws IOException {
    List<String> cells =
        engine
            .queryPairs(
                "SELECT coalesce(left(%s, %d), ''), '' FROM %s LIMIT %d"
                    .formatted(
                        text(),
                        CellTally.MAX_VALUE_CHARS,
                        SqlQuotes.identifier(table),
                        SAMPLE_ROWS))
            .stream()
            .map(Map.Entry::getKey)
            .map(Rows::trim)
            .filter(cell -> !Cells.isMissing(cell))
            .toList();
    List<String> dates =
        cells.stream().filter(cell -> !Cells.isIso(cell) && DateText.parse(cell) != null).toList();
    if (dates.size() * 2 > cells.size()
        && !dates.stream().allMatch(cell -> cell.matches("\\d{4}\\D\\d\\d\\D\\d\\d.*"))) {
      return Optional.of(
          "%s: column %s: it has the text '%s', and the query would not compare its cells by date: convert them with strptime, or add --answer %s (compare them as text)"
              .formatted(
                  table,
                  column(),
                  Text.printable(dates.getFirst()),
                  Answers.forColumn(Answers.Question.COLUMN, column(), "text")));
    }
    var tally = new CellTally(table);
    cells.forEach(tally::addUntyped);
    if (!CellTally.areMostlyAmounts(List.of(tally)) || CellTally.sortLikeNumbers(List.of(tally))) {
      return Optional.empty();
    }
    return cells.stream()
        .min(
            Comparator.comparing((String cell) -> Amount.parse(cell) != null)
                .thenComparing(cell -> Cells.isPlainNumber(cell, '.')))
        .map(cell ->
            CsvChecks.orderQuestion(
                column(),
                "%s: column %s: it has the text '%s'"
                    .formatted(table, column(), Text.printable(cell)),
                /* dates= */ false));
  }

  /// Returns the SQL that reads the column as numbers, for the answer `column.NAME=number`. Its
  /// cells must have the same unit, and a comma needs an answer about the decimal mark.
  ///
  /// @param rows the query for the table's rows
  /// @param decimal the user's answer about the decimal mark
  public String asNumber(String rows, Optional<String> decimal) throws IOException {
    String cell = "trim(regexp_replace(" + text() + ", '\\p{Zs}', ' ', 'g'))";
    // The groups are a sign, a currency, another sign, the digits, a unit and a final minus sign.
    String form =
        SqlQuotes.string(
            "^([-+−(]?) ?(%s)? *([-−(]?)([.,]?\\d(?:[\\d.,'’]| \\d)*(?:[eE][-+]?\\d+)?)(%s)?(?:%s)?(-?)\\)?$"
                .formatted(Amount.CURRENCY, Amount.UNIT, Amount.FLAG));
    String part = "regexp_extract(" + cell + ", " + form + ", ";
    Map.Entry<String, String> units =
        engine
            .queryPairs(
                "SELECT coalesce(min(u), ''), coalesce(max(u), '') FROM (SELECT nullif(trim(%1$s2) || %1$s5)), '') u FROM (%2$s))"
                    .formatted(part, rows))
            .getFirst();
    String place = table + ": column " + column() + ": ";
    if (!units.getKey().equals(units.getValue())) {
      return SqlQuotes.raiseQuestion(
              "%sit has both %s and %s: convert the cells to one unit, or add --answer %s"
                  .formatted(
                      place,
                      units.getKey(),
                      units.getValue(),
                      Answers.forColumn(Answers.Question.COLUMN, column(), "text")))
          + "::DOUBLE";
    }
    // Remove the group separators that can't be decimal marks.
    String digits =
        "regexp_replace(if(regexp_full_match(%1$s4), '%2$s'), replace(%1$s4), ',', ''), %1$s4)), '[ ''’]', '', 'g')"
            .formatted(part, Amount.IN_LAKHS);
    boolean comma = decimal.equals(Optional.of("comma"));
    String plain =
        comma
            ? "replace(replace(%s, '.', ''), ',', '.')".formatted(digits)
            : "replace(%s, ',', '')".formatted(digits);
    // Without an answer, a comma is accepted only if a point follows it, as in `1,200.00`.
    String unclear =
        decimal.isEmpty() ? "regexp_matches(%s, ',[^.]*$')".formatted(digits) : "false";
    return "CASE WHEN %s THEN %s WHEN regexp_matches(%s, %s) THEN NULL ELSE try_cast(%s AS DOUBLE) * if(%s1) || %s3) || %s6) IN ('', '+'), 1, -1) END"
        .formatted(
            unclear,
            SqlQuotes.raiseQuestion(
                place
                    + "its commas may be decimal marks or may group thousands: add --answer decimal=point or decimal=comma"),
            digits,
            SqlQuotes.string((comma ? "\\." : ",") + "(?:\\d{0,2}|\\d{4,})(?:\\D|$)"),
            plain,
            part,
            part,
            part);
  }

  /// Returns the checks for a column of JSON timestamps, if `cell` shows that they aren't in UTC.
  public static List<ColumnCheck> zoneChecks(String file, String column, String cell) {
    return CsvChecks.zoneChecks(
        column,
        "%s: column %s: it has '%s'".formatted(file, column, Text.printable(cell)),
        /* fractional= */ cell.matches(".*[-+]\\d\\d:?[1-9]\\d"),
        /* hasLocalTimes= */ false);
  }
}
