package dev.millrace.analysis.vitals;

/// A reusable buffer that holds a range of rows from one column of an [EvenRows] block, as plain
/// arrays for bulk processing. Such a block contains evenly spaced rows of a recording, with one
/// column per vital sign. Call `selectRows` once for the range, and then `load` for each column.
/// Not thread-safe.
final class ColumnSlice {
  /// The time of each value on the charts' axis.
  final double[] seconds = new double[EvenRows.MAX_ROWS];

  final double[] values = new double[EvenRows.MAX_ROWS];
  int count;
  long stepMicros;
  double min;
  double max;
  private long firstMicros;

  void selectRows(EvenRows rows, int from, int to, Timeline timeline) {
    count = to - from;
    firstMicros = rows.micros(from);
    stepMicros = rows.stepMicros();
    for (int i = 0; i < count; i++) {
      seconds[i] = timeline.seconds(micros(i));
    }
  }

  /// Fills `values`, `min` and `max` from one column. The block stores its values as positive
  /// integers, multiplied by `EvenRows.SCALE`.
  ///
  /// @param from the first row, which must be the same as in [#selectRows]
  void load(EvenRows rows, int from, int column) {
    int low = Integer.MAX_VALUE;
    int high = 0;
    for (int i = 0; i < count; i++) {
      int scaled = rows.scaled(from + i, column);
      low = Math.min(low, scaled);
      high = Math.max(high, scaled);
      values[i] = scaled / (double) EvenRows.SCALE;
    }
    min = low / (double) EvenRows.SCALE;
    max = high / (double) EvenRows.SCALE;
  }

  long micros(int index) {
    return firstMicros + index * stepMicros;
  }

  long lastMicros() {
    return micros(count - 1);
  }

  double last() {
    return values[count - 1];
  }
}
