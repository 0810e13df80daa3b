package dev.millrace.sql.csv;

import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Counts the numbers, dates, times, booleans and texts in one file's column, and keeps examples
/// with which [MixedColumn] explains why the column is text. Not thread-safe.
final class CellTally {
  static final int MAX_VALUE_CHARS = 80;
  private static final int MAX_EXAMPLES = 24;

  record Example(CellType kind, MixedColumn.Cell cell) {}

  private final String file;
  private final Map<CellType, Long> counts = new EnumMap<>(CellType.class);
  private final List<Example> examples = new ArrayList<>(1);
  private boolean hasCommas;

  CellTally(String file) {
    this.file = file;
  }

  /// Records a cell. The first of each kind is kept as an example. Further texts are kept only if
  /// the column also has other values, so that a plain text column needs little memory.
  void add(CellType type, long line, String value) {
    CellType kind = type.numeric() ? CellType.DOUBLE : type.hasDate() ? CellType.TIMESTAMP : type;
    boolean first = counts.merge(kind, 1L, Long::sum) == 1;
    if (first
        || (kind == CellType.VARCHAR && examples.size() > 1 && examples.size() < MAX_EXAMPLES)) {
      examples.add(
          new Example(
              kind,
              new MixedColumn.Cell(
                  file,
                  line,
                  value.length() > MAX_VALUE_CHARS ? Text.head(value, MAX_VALUE_CHARS) : value)));
    }
  }

  /// Records that a number in the column has a comma, which SQL's casts don't accept.
  void addComma() {
    hasCommas = true;
  }

  boolean hasCommas() {
    return hasCommas;
  }

  long count(CellType kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /// The examples, in the order of their lines.
  List<Example> examples() {
    return examples;
  }
}
