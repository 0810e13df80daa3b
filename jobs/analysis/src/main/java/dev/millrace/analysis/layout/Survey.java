package dev.millrace.analysis.layout;

import dev.millrace.analysis.clock.ClockEvidence;
import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.BadRecording;
import dev.millrace.tables.DecimalMark;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.Table;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Reads a table until its decimal mark, its clock and the content of each column are known. Not
/// thread-safe.
final class Survey {
  private final Table table;
  private final Header header;
  private final boolean clockStated;
  private final MissingCodes missing;
  private final DecimalMark decimal;
  private final ClockEvidence clock;
  private final Map<Integer, Profile> columns = new LinkedHashMap<>();
  private final Map<Header.Item, Profile> items = new LinkedHashMap<>();

  Survey(Table table, Header header, Template template) {
    this.table = table;
    this.header = header;
    this.clockStated = template.clock().flatMap(Template.Timing::format).isPresent();
    this.missing = new MissingCodes(template);
    this.decimal = new DecimalMark(table.dialect());
    this.clock = new ClockEvidence(table.file());
    header.free().forEach(column -> columns.put(column, new Profile()));
  }

  /// Reads rows until nothing remains undetermined.
  ///
  /// @param leastLine all rows up to this line are always read
  void read(long leastLine, Layout.Depth depth, Runnable check) throws IOException {
    try (Table.Cursor cursor = table.open(check)) {
      for (Table.Row row; (row = cursor.next()) != null; ) {
        boolean late = row.line().number() > leastLine;
        if (late && settled(depth)) {
          return;
        }
        if (row.isData()) {
          decimal.addRow(row);
          List<String> cells = row.cells();
          if (cells != null) {
            add(row.line().number(), cells, late);
          }
        }
      }
    }
  }

  /// Whether reading can stop. A table with one row per measurement may introduce a new item in any
  /// row, so a complete survey reads all of it.
  private boolean settled(Layout.Depth depth) {
    return decimal.settled()
        && (clockStated || clock.settled())
        && (depth == Layout.Depth.QUESTIONS
            || (header.wide() && columns.values().stream().noneMatch(Profile::open)));
  }

  private void add(long line, List<String> cells, boolean late) {
    if (!late || !(clockStated || clock.settled())) {
      String time = header.time().text(cells);
      clock.add(line, time);
      Quantity.of(time).ifPresent(number -> decimal.addNumber(line, number.number()));
    }
    if (header.wide()) {
      columns.forEach((column, profile) -> add(line, cells.get(column), profile));
      return;
    }
    add(
        line,
        cells.get(header.value()),
        items.computeIfAbsent(header.item(cells), _ -> new Profile()));
    if (items.size() > Table.MAX_COLUMNS) {
      throw new BadRecording(
          table.file(), "it has more than 4,096 channels", "check which column names them");
    }
  }

  private void add(long line, String cell, Profile profile) {
    if (profile.full()) {
      if (!decimal.settled() && Numbers.isNumber(cell)) {
        decimal.addNumber(line, cell);
      }
    } else if (!cell.isEmpty() && !missing.has(cell, Numbers.parse(cell, '.'))) {
      profile.add(cell).ifPresent(number -> decimal.addNumber(line, number));
    }
  }

  DecimalMark decimal() {
    return decimal;
  }

  ClockEvidence clock() {
    return clock;
  }

  /// The profile of a column that has no role.
  Profile column(int column) {
    return Objects.requireNonNull(columns.get(column));
  }

  Map<Header.Item, Profile> items() {
    return items;
  }
}
