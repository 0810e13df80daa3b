package dev.millrace.analysis.table;

import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/// Decides whether a table may leave the cluster. A table with persons never does: a damaged row
/// can have a name in any of its cells, so no replacement of columns would be safe.
public final class TableRedaction {
  private TableRedaction() {}

  /// Whether a file is a text table of times and of measurements that the template knows, without a
  /// title. An unknown column could hold names, and a workbook much more than its table.
  ///
  /// @throws dev.millrace.analysis.io.BadRecording if it is no table
  public static boolean isAnonymous(Source file, Template template, Runnable check)
      throws IOException {
    Rows.Opener table = TableFile.of(file, template);
    if (table.dialect().separator().isEmpty()) {
      return false;
    }
    Header header = Layout.detect(file.name(), table, template, _ -> {}, check).header();
    try (Rows rows = table.open()) {
      Rows.Line first = Layout.nextFilled(rows, check);
      List<String> names = header.headings().stream().map(Heading::written).toList();
      return header.person().isEmpty()
          && header.key().isEmpty()
          && IntStream.range(0, names.size())
              .filter(header::isFree)
              .allMatch(column -> template.column(header.name(column)).isPresent())
          && first != null
          && first.cells().stream().limit(names.size()).toList().equals(names);
    }
  }
}
