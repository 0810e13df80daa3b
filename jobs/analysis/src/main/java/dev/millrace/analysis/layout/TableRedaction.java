package dev.millrace.analysis.layout;

import dev.millrace.analysis.template.Template;
import dev.millrace.tables.Rows;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableStart;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Decides whether a table is anonymous enough to be sent outside the cluster. A table that
/// identifies persons is never sent: a damaged row can have a name in any of its cells, so
/// redacting particular columns would not be safe.
public final class TableRedaction {
  private TableRedaction() {}

  /// Whether a file is anonymous: it must be a text table that has no title lines and contains only
  /// times and measurements known to the template. Unknown columns are refused because they could
  /// hold names, and workbooks because they can hold much more than one table. The values of known
  /// measurements aren't examined.
  ///
  /// @param maxLines the maximum number of lines to examine
  /// @throws dev.millrace.tables.UnreadableTableException if the file is not a table
  public static boolean isAnonymous(
      Source file, Template template, long maxLines, Runnable checkCancelled) throws IOException {
    Rows.Opener table = OtherFormats.openTable(file, template);
    if (table.dialect().separator().isEmpty()) {
      return false;
    }
    Layout layout =
        Layout.detect(file.name(), table, template, Layout.Depth.QUESTIONS, checkCancelled);
    Header header = layout.header();
    try (Rows rows = table.open()) {
      Rows.Line first = rows.nextFilled(checkCancelled);
      List<String> names = layout.table().names();
      // First check the columns. None may identify a person or a series of measurements (the key
      // columns), there must be a time, and the template must know every remaining column. The
      // first non-empty line must be the header, which shows that there are no title lines.
      boolean anonymous =
          header.person().isEmpty()
              && header.key().isEmpty()
              && !header.time().columns().isEmpty()
              && header.unassignedColumns().stream()
                  .allMatch(
                      column -> template.findByNameOrAlias(header.names().get(column)).isPresent())
              && first != null
              && first.cells().stream().limit(names.size()).toList().equals(names);
      // Then check the lines. Each must lie above the data (the header and its row of units),
      // repeat the header, or hold a measurement.
      for (Rows.Line row = first;
          anonymous && row != null && row.number() <= maxLines;
          row = rows.nextFilled(checkCancelled)) {
        anonymous =
            row.number() <= layout.table().start().lastLine()
                || row.cells().equals(Objects.requireNonNull(first).cells())
                || isMeasurement(row.cells(), header, template);
      }
      return anonymous;
    }
  }

  /// Whether a row contains only known measurements. A row fails if it has no time, because it may
  /// be the title or header of another export. It also fails if it has a cell beyond the last
  /// heading or names an unknown measurement, because such cells could hold names.
  ///
  /// Only a table with one row per measurement names the measurement in a cell. `header.channel()`
  /// is the index of that cell, or -1 for any other table.
  private static boolean isMeasurement(List<String> cells, Header header, Template template) {
    return cells.size() > Math.max(Collections.max(header.time().columns()), header.channel())
        && TableStart.isValue(header.time().text(cells))
        && cells.stream().skip(header.names().size()).allMatch(String::isEmpty)
        && (header.channel() < 0
            || template
                .findByNameOrAlias(Heading.of(cells.get(header.channel())).name())
                .isPresent());
  }
}
