package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.TimeFormatDetector;
import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.DecimalMark;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.Table;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Scans a table during layout detection, until it knows the decimal mark, the time format and the
/// type of each column. It keeps a `ColumnProfile` (cell statistics) for each column or, in a table
/// with one row per measurement, for each item (kind of measurement). Not thread-safe.
final class TableScanner {
  private final Table table;
  private final Header header;
  private final boolean timeFormatGiven;
  private final MissingCodes missing;
  private final DecimalMark decimal;
  private final TimeFormatDetector clock;
  private final Map<Integer, ColumnProfile> columns = new LinkedHashMap<>();
  private final Map<Header.Item, ColumnProfile> items = new LinkedHashMap<>();

  TableScanner(Table table, Header header, Template template) {
    this.table = table;
    this.header = header;
    this.timeFormatGiven = template.clock().flatMap(Template.Timing::format).isPresent();
    this.missing = new MissingCodes(template);
    this.decimal = new DecimalMark(table.dialect());
    this.clock = new TimeFormatDetector(table.file());
    header.unassignedColumns().forEach(column -> columns.put(column, new ColumnProfile()));
  }

  /// Reads rows until nothing remains undetermined.
  ///
  /// @param lastRequiredLine all rows up to this line are always read
  void read(long lastRequiredLine, Layout.Depth depth, Runnable checkCancelled) throws IOException {
    try (Table.Cursor cursor = table.open(checkCancelled)) {
      for (Table.Row row; (row = cursor.next()) != null; ) {
        boolean pastRequiredRows = row.line().number() > lastRequiredLine;
        if (pastRequiredRows && canStopReading(depth)) {
          return;
        }
        if (row.isData()) {
          decimal.addRow(row);
          List<String> cells = row.cells();
          if (cells != null) {
            add(row.line().number(), cells, pastRequiredRows);
          }
        }
      }
    }
  }

  /// Whether reading can stop. The decimal mark and the time format must be known, which is enough
  /// at depth `QUESTIONS`. At depth `COMPLETE`, the type of every column must be known too, and
  /// only a *wide* table (one column per vital sign) can stop early. A table with one row per
  /// measurement may introduce a new item in any row, so it is read to the end.
  private boolean canStopReading(Layout.Depth depth) {
    return decimal.settled()
        && (timeFormatGiven || clock.hasSeenEnoughRows())
        && (depth == Layout.Depth.QUESTIONS
            || (header.isWide()
                && columns.values().stream().noneMatch(ColumnProfile::isUndetermined)));
  }

  /// Adds a data row. Its time goes to the detection of the time format if the row is a required
  /// one, or if that format is still unknown. Its values go to the profile of each column or, in a
  /// table with one row per measurement, to the profile of the row's item.
  private void add(long line, List<String> cells, boolean pastRequiredRows) {
    if (!pastRequiredRows || !(timeFormatGiven || clock.hasSeenEnoughRows())) {
      String time = header.time().text(cells);
      clock.add(line, time);
      Quantity.of(time).ifPresent(number -> decimal.addNumber(line, number.number()));
    }
    if (header.isWide()) {
      columns.forEach((column, profile) -> add(line, cells.get(column), profile));
      return;
    }
    add(
        line,
        cells.get(header.value()),
        items.computeIfAbsent(header.item(cells), _ -> new ColumnProfile()));
    if (items.size() > Table.MAX_COLUMNS) {
      throw new UnreadableTableException(
          table.file(), "it has more than 4,096 channels", "check which column names them");
    }
  }

  /// Adds a cell to its profile, and passes any number in it to the detection of the decimal mark.
  /// Once the profile is full, the cell is used only for the decimal mark.
  private void add(long line, String cell, ColumnProfile profile) {
    if (profile.hasEnoughCells()) {
      if (!decimal.settled() && Numbers.isNumber(cell)) {
        decimal.addNumber(line, cell);
      }
    } else if (!cell.isEmpty() && !missing.isMissing(cell, Numbers.parse(cell, '.'))) {
      profile.add(cell).ifPresent(number -> decimal.addNumber(line, number));
    }
  }

  DecimalMark decimal() {
    return decimal;
  }

  TimeFormatDetector clock() {
    return clock;
  }

  /// Returns the profile of a column that has no special role, such as time or person.
  ColumnProfile column(int column) {
    return Objects.requireNonNull(columns.get(column));
  }

  Map<Header.Item, ColumnProfile> items() {
    return items;
  }
}
