package dev.millrace.analysis.chart;

import java.util.List;

/// The data needed to draw one series over a time range, as one minimum and maximum per column.
///
/// Periods without samples have no column. If the series continues before or after the range, an
/// extra column is included on that side, so that the line can reach the edge.
///
/// @param widthSeconds the time that a column covers, or 0 if each column is one sample
public record ChartView(double widthSeconds, List<Column> columns) {
  /// The maximum number of columns in a view. At this limit, a view takes less than 64 KiB when it
  /// is written as JSON arrays.
  public static final int MAX_COLUMNS = 800;

  public ChartView {
    columns = List.copyOf(columns);
  }

  /// The lowest and highest values in the column that starts at `seconds`.
  ///
  /// @param min NaN if the column contains only the start of a gap, in which case `max` is also NaN
  /// @param gap whether a gap begins in this column, so that no line should be drawn to the next
  ///   one
  public record Column(double seconds, float min, float max, boolean gap) {}
}
