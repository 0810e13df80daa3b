package dev.millrace.analysis.vitals;

import dev.millrace.analysis.template.Column;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Writes one vital sign's rows of `windows.csv`: the count, range, mean and percentiles for each
/// time window that has a value. Not thread-safe.
final class Windows {
  private static final int MAX_VALUES = 1 << 19;
  private static final List<Double> PERCENTILES = List.of(0.05, 0.25, 0.5, 0.75, 0.95);

  private final SignTables tables;
  private final String person;
  private final Column column;
  private double[] values = new double[16];
  private int count;
  private long windowIndex;

  Windows(SignTables tables, String person, Column column) {
    this.tables = tables;
    this.person = person;
    this.column = column;
  }

  void add(long micros, double value) throws IOException {
    long from = windowIndex * tables.windowMicros();
    if (micros < from || micros >= from + tables.windowMicros()) {
      flush();
      windowIndex = Math.floorDiv(micros, tables.windowMicros());
    }
    if (count == MAX_VALUES) {
      throw new UnreadableTableException(
          tables.file(),
          "a window has more than 524,288 values of " + column.name(),
          "lower algorithm.windowSeconds");
    }
    if (count == values.length) {
      values = Arrays.copyOf(values, count * 2);
    }
    values[count++] = value;
  }

  /// Returns the index of the first row, at or after `from`, that is beyond the current window or
  /// wouldn't fit in the buffer.
  int endOfWindow(EvenRows rows, int from) {
    return Math.min(
        from + values.length - count, rows.countBefore((windowIndex + 1) * tables.windowMicros()));
  }

  /// Adds values that fit into the current window.
  void addAll(ColumnSlice slice) {
    System.arraycopy(slice.values, 0, values, count, slice.count);
    count += slice.count;
  }

  void flush() throws IOException {
    if (count == 0) {
      return;
    }
    if (!sortByCounting()) {
      Arrays.sort(values, 0, count);
    }
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += values[i];
    }
    CsvWriter row =
        tables.beginRow(tables.windows(), person, column, windowIndex * tables.windowMicros());
    row.number(count).number(values[0]).number(values[count - 1]);
    row.number(SignTables.rounded(sum / count));
    for (double share : PERCENTILES) {
      row.number(SignTables.rounded(percentile(share)));
    }
    row.endRow();
    count = 0;
  }

  /// Sorts the window with a counting sort if possible, and returns whether it did. Most signs have
  /// few distinct values with at most one decimal.
  private boolean sortByCounting() {
    int minTenths = Integer.MAX_VALUE;
    int maxTenths = Integer.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      int tenths = (int) (values[i] * 10 + 0.5);
      if (tenths / 10.0 != values[i]) {
        return false;
      }
      minTenths = Math.min(minTenths, tenths);
      maxTenths = Math.max(maxTenths, tenths);
    }
    // A counting sort doesn't pay off if it needs many more counters than there are values.
    if ((long) maxTenths - minTenths > 4L * count) {
      return false;
    }
    int[] counts = new int[maxTenths - minTenths + 1];
    for (int i = 0; i < count; i++) {
      counts[(int) (values[i] * 10 + 0.5) - minTenths]++;
    }
    for (int i = 0, at = 0; i < counts.length; at += counts[i++]) {
      Arrays.fill(values, at, at + counts[i], (minTenths + i) / 10.0);
    }
    return true;
  }

  /// Interpolates between the nearest ranks: definition 7 of Hyndman and Fan (1996).
  private double percentile(double share) {
    double rank = share * (count - 1);
    int below = (int) rank;
    return values[below]
        + (rank - below) * (values[Math.min(below + 1, count - 1)] - values[below]);
  }
}
