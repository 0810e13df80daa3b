package dev.millrace.analysis.layout;

import dev.millrace.tables.DateText;
import dev.millrace.tables.Dialect;
import dev.millrace.tables.HeaderHints;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.Rows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Transposes a flowsheet, which has a column for each time and a row for each vital sign, into a
/// table with a row for each time. The line number of a transposed row is the number of the column
/// that it came from.
record Flowsheet(List<Rows.Line> lines, Dialect dialect) implements Rows.Opener {
  private static final int MAX_TITLE_ROWS = 30;
  private static final int MAX_CHARS = 1 << 22;
  private static final int MIN_TIMES = 3;

  /// Returns the transposed table if `table` is a flowsheet, and `table` itself otherwise.
  static Rows.Opener transposeIfFlowsheet(
      Rows.Opener table, HeaderHints hints, Runnable cancellationCheck) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    try (Rows all = table.open()) {
      long chars = 0;
      int seen = 0;
      for (Rows.Line row; (row = all.nextFilled(cancellationCheck)) != null; ) {
        // Skip any title, and collect the rows from the header of times onwards. Give up if the
        // table is too large to hold in memory, or its first rows don't look like a flowsheet.
        if (!rows.isEmpty() || hasTimes(row.cells())) {
          rows.add(row.cells());
        }
        chars += row.text().length();
        if (chars > MAX_CHARS || (++seen == MAX_TITLE_ROWS && !hasVitalSignRow(rows, hints))) {
          return table;
        }
      }
    }
    if (!hasVitalSignRow(rows, hints) || (long) rows.size() * rows.getFirst().size() > MAX_CHARS) {
      return table;
    }
    // Turn each column into a line. The first column, with the names of the vital signs, becomes
    // the header. Any other column is kept only if it is headed by a time.
    List<Rows.Line> lines = new ArrayList<>();
    for (int i = 0; i < rows.getFirst().size(); i++) {
      int column = i;
      List<String> cells =
          new ArrayList<>(
              rows.stream().map(row -> column < row.size() ? row.get(column) : "").toList());
      if (i == 0) {
        cells.set(0, "Time");
      }
      if (i == 0 || DateText.isTime(cells.getFirst())) {
        lines.add(new Rows.Line(i + 1, cells, String.join(",", cells)));
      }
    }
    return new Flowsheet(lines, table.dialect());
  }

  /// Whether a row looks like a flowsheet's header, such as `Vital sign,08:00,09:00,10:00`: it does
  /// not start with a time, and has at least three times, no plain numbers and at most three other
  /// non-empty cells.
  private static boolean hasTimes(List<String> cells) {
    if (cells.size() <= MIN_TIMES
        || DateText.isTime(cells.getFirst())
        || cells.stream().anyMatch(Numbers::isNumber)) {
      return false;
    }
    long times = cells.stream().filter(DateText::isTime).count();
    // `MIN_TIMES` also serves as the limit on the cells that are neither empty nor times.
    return times >= MIN_TIMES
        && times + MIN_TIMES >= cells.stream().filter(cell -> !cell.isEmpty()).count();
  }

  /// Whether one of the first rows below the header starts with the name of a measurement, and has
  /// a measured value.
  private static boolean hasVitalSignRow(List<List<String>> rows, HeaderHints hints) {
    return rows.stream()
        .skip(1)
        .limit(MAX_TITLE_ROWS)
        .anyMatch(row ->
            hints.isMeasurement(row.getFirst())
                && row.stream().anyMatch(ColumnProfile::isMeasured));
  }

  @Override
  public Rows open() {
    Iterator<Rows.Line> rest = lines.iterator();
    return new Rows() {
      @Override
      public @Nullable Line next() {
        return rest.hasNext() ? rest.next() : null;
      }

      @Override
      public void close() {}
    };
  }
}
