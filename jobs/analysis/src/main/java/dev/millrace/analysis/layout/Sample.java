package dev.millrace.analysis.layout;

import static java.util.stream.Collectors.joining;

import dev.millrace.tables.Numbers;
import dev.millrace.tables.Table;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The first data rows of a table of vital signs, kept in memory so that the role of each column
/// (time, person or measurement) can be inferred from its cells. Rows that don't fit the header are
/// left out.
///
/// @param lines the line number of each row in the file
record Sample(String file, List<Heading> headings, List<List<String>> rows, List<Long> lines) {
  private static final int MAX_ROWS = 2000;
  private static final int MAX_CELLS = 200_000;
  private static final int MAX_CHARS = 1 << 21;
  private static final int FIRST_CELLS = 50;

  static Sample of(Table table, List<Heading> headings, Runnable checkCancelled)
      throws IOException {
    var sample = new Sample(table.file(), headings, new ArrayList<>(), new ArrayList<>());
    try (Table.Cursor cursor = table.open(checkCancelled)) {
      int maxRows = Math.min(MAX_ROWS, MAX_CELLS / headings.size());
      long chars = 0;
      // Read until the sample has enough rows or enough text, or the table ends.
      for (Table.Row row;
          sample.rows.size() < maxRows && chars < MAX_CHARS && (row = cursor.next()) != null; ) {
        List<String> cells = row.cells();
        chars += row.line().text().length();
        // Title, unit and header rows have no cells, and neither do rows that don't fit the header.
        if (cells != null) {
          sample.rows.add(cells);
          sample.lines.add(row.line().number());
        }
      }
    }
    return sample;
  }

  /// Whether these columns are filled only in the first row of each block of rows, as merged cells
  /// are exported. If a name stands in two consecutive rows, an empty cell is a missing name
  /// instead.
  boolean namesEachBlockOnce(List<Integer> columns) {
    List<String> names =
        rows.stream().map(row -> columns.stream().map(row::get).collect(joining())).toList();
    return names.contains("")
        && !names.getFirst().isEmpty()
        && IntStream.range(1, names.size())
            .noneMatch(i -> !names.get(i).isEmpty() && names.get(i).equals(names.get(i - 1)))
        && Collections.frequency(names, "") * 2 >= names.size();
  }

  IntStream columns() {
    return IntStream.range(0, headings.size());
  }

  Heading heading(int column) {
    return headings.get(column);
  }

  List<Integer> columnsNamed(Pattern names) {
    return columns().filter(i -> heading(i).matches(names)).boxed().toList();
  }

  /// Returns the index of the column that a template (the analysis settings) refers to by `name`.
  /// An exact match wins over one that ignores case, punctuation or the unit.
  int indexOfColumn(String name) {
    return IntStream.concat(
            columns().filter(i -> heading(i).written().equals(name)),
            columns().filter(i -> heading(i).hasName(name)))
        .findFirst()
        .orElseThrow(() -> missingColumnError(file, name));
  }

  static UnreadableTableException missingColumnError(String file, String column) {
    return new UnreadableTableException(
        file, "it has no column '" + column + "'", "use a template that fits the file");
  }

  Stream<String> cells(int column) {
    return rows.stream().map(row -> row.get(column));
  }

  long distinctCount(int column) {
    return cells(column).distinct().count();
  }

  /// Whether more than half of the first 50 non-empty cells of a column pass a test.
  boolean mostCellsMatch(int column, Predicate<String> test) {
    List<String> first = cells(column).filter(cell -> !cell.isEmpty()).limit(FIRST_CELLS).toList();
    return first.stream().filter(test).count() * 2 > first.size();
  }

  /// Whether a column looks like a repeating label: no cell is empty, and each value occurs at
  /// least twice on average.
  boolean repeats(int column) {
    return distinctCount(column) * 2 <= rows.size() && cells(column).noneMatch(String::isEmpty);
  }

  /// Whether this column tells apart rows that would otherwise look like the same measurement. For
  /// example, if 100 rows hold two beds' readings at the same 50 times, the `bed` column does.
  ///
  /// A row's *key* is its time and its time series (its person, vital sign and other identifying
  /// columns). The column qualifies if keys collide without it, but are nearly unique with it:
  ///
  /// - Without the column, the distinct keys number at most 80% of the distinct rows (50% above).
  /// - With the column added to the key, they number at least 95% (100% above).
  ///
  /// @param header the column roles that have been determined so far
  boolean distinguishesSimultaneousRows(Header header, int column) {
    long distinctRows = rows.stream().distinct().count();
    return countDistinctKeys(header, _ -> "") * 10 <= distinctRows * 8
        && countDistinctKeys(header, row -> row.get(column)) * 20 >= distinctRows * 19;
  }

  /// Counts the distinct combinations of a row's time, its series, and the cell that `label` picks.
  private long countDistinctKeys(Header header, Function<List<String>, String> label) {
    return rows.stream()
        .map(row -> List.of(header.time().text(row), header.seriesKey(row), label.apply(row)))
        .distinct()
        .count();
  }

  /// The numbers of a column, with NaN for each cell that is not a number. Both a comma and a point
  /// are accepted as the decimal mark.
  double[] numbers(int column) {
    return cells(column).mapToDouble(cell -> Numbers.parse(cell.replace(',', '.'), '.')).toArray();
  }

  /// Returns the fraction of a column's *steps* that satisfy `test`. A step is a row's number minus
  /// the previous row's.
  double shareOfSteps(int column, DoublePredicate test) {
    double[] numbers = numbers(column);
    return IntStream.range(1, numbers.length)
            .filter(i -> test.test(numbers[i] - numbers[i - 1]))
            .count()
        / Math.max(1.0, numbers.length - 1);
  }

  /// Whether a column is a row counter, such as 1, 2, 3: more than 80% of its steps are exactly 1.
  boolean isRowCounter(int column) {
    return shareOfSteps(column, step -> step == 1) > 0.8;
  }
}
