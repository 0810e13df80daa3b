package dev.millrace.analysis.table;

import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// Decides whether a table may leave the cluster. A table with persons never does: a damaged row
/// can have a name in any of its cells, so no replacement of columns would be safe.
public final class TableRedaction {
  private TableRedaction() {}

  /// Whether a file is a text table of times and of measurements that the template knows, without a
  /// title. An unknown column could hold names, and a workbook much more than its table.
  ///
  /// @param mostLines that are looked at
  /// @throws dev.millrace.analysis.io.BadRecording if it is no table
  public static boolean isAnonymous(Source file, Template template, long mostLines, Runnable check)
      throws IOException {
    Rows.Opener table = TableFile.of(file, template);
    if (table.dialect().separator().isEmpty()) {
      return false;
    }
    Header header = Layout.detect(file.name(), table, template, _ -> {}, check).header();
    try (Rows rows = table.open()) {
      Rows.Line first = Layout.nextFilled(rows, check);
      List<String> names = header.headings().stream().map(Heading::written).toList();
      boolean anonymous =
          header.person().isEmpty()
              && header.key().isEmpty()
              && IntStream.range(0, names.size())
                  .filter(header::isFree)
                  .allMatch(column -> template.column(header.name(column)).isPresent())
              && first != null
              && first.cells().stream().limit(names.size()).toList().equals(names);
      for (Rows.Line row = first;
          anonymous && row != null && row.number() <= mostLines;
          row = Layout.nextFilled(rows, check)) {
        anonymous =
            row.number() <= header.lastLine()
                || row.cells().equals(Objects.requireNonNull(first).cells())
                || isMeasurement(row.cells(), header, template);
      }
      return anonymous;
    }
  }

  /// A row without a time may be the title or the header of a further export. A cell without a
  /// heading, or of an unknown channel, is like one of an unknown column.
  private static boolean isMeasurement(List<String> cells, Header header, Template template) {
    return cells.size() > Math.max(header.time(), header.channel())
        && Header.isValue(cells.get(header.time()))
        && cells.stream().skip(header.headings().size()).allMatch(String::isEmpty)
        && (header.channel() < 0
            || template.column(Heading.of(cells.get(header.channel())).name()).isPresent());
  }
}
