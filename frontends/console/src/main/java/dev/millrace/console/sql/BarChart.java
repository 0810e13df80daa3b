package dev.millrace.console.sql;

import dev.millrace.sql.ResultTable;
import dev.millrace.tables.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A bar chart of one numeric column of a SQL result, labelled by the result's first column. Each
/// bar's start and width are percentages of the chart's width.
public record BarChart(String title, List<Bar> bars) {
  private static final int MAX_BARS = 60;

  public record Bar(String label, String value, double start, double width) {}

  /// A chart for each of the first three columns of numbers, if the rows are few enough.
  static List<BarChart> of(ResultTable table) {
    if (table.rows().size() < 2 || table.rows().size() > MAX_BARS || !table.whole()) {
      return List.of();
    }
    return IntStream.range(1, table.columns().size())
        .filter(i -> table.columns().get(i).numeric())
        .limit(3)
        .mapToObj(i -> of(table, i))
        .toList();
  }

  private static BarChart of(ResultTable table, int column) {
    var range =
        table.rows().stream().mapToDouble(row -> number(row.get(column))).summaryStatistics();
    // The axis always includes 0, and each bar runs from 0 to its value. With the values -10 and
    // 30, the bars cover 0% to 25% and 25% to 100%. `MIN_NORMAL` prevents a division by zero.
    double axisMin = Math.min(0, range.getMin());
    double span = Math.max(Double.MIN_NORMAL, Math.max(0, range.getMax()) - axisMin);
    List<Bar> bars = new ArrayList<>();
    for (List<String> row : table.rows()) {
      double value = number(row.get(column));
      bars.add(
          new Bar(
              row.getFirst(),
              Rounding.of(table.columns().get(column), row.get(column)),
              (Math.min(0, value) - axisMin) / span * 100,
              Math.abs(value) / span * 100));
    }
    return new BarChart(
        table.columns().get(column).name() + " by " + table.columns().getFirst().name(), bars);
  }

  /// Parses a cell. NULL, NaN and infinity count as 0, so they get no bar.
  private static double number(String cell) {
    double value = Numbers.parse(cell, '.');
    return Double.isNaN(value) ? 0 : value;
  }
}
