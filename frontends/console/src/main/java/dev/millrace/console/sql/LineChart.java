package dev.millrace.console.sql;

import dev.millrace.sql.ResultTable;
import dev.millrace.tables.Numbers;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/// A line chart of one numeric column of a SQL result over time. Rows with the same values in the
/// label columns, such as a patient's name, form a group, and each group gets a line. All lines
/// share both axes.
///
/// @param least the label of the lowest value; `most` is that of the highest
/// @param first the label of the earliest time; `last` is that of the latest
public record LineChart(
    String title, List<Line> lines, String least, String most, String first, String last) {
  private static final int MAX_CHARTS = 3;

  /// The number of line styles in the stylesheet.
  private static final int MAX_LINES = 12;

  /// One group's line.
  ///
  /// @param label the group's name, or an empty string if the result has no groups
  /// @param path an SVG path in a 100 by 100 box, with a gap at each NULL
  public record Line(String label, String path) {}

  /// A chart for each of the first three columns of numbers, if the result is a [TimeSeries].
  static List<LineChart> of(ResultTable table) {
    return TimeSeries.of(table).stream()
        .flatMap(series ->
            IntStream.range(0, table.columns().size())
                .filter(i -> table.columns().get(i).numeric())
                .filter(i -> i != series.time() && !series.labels().contains(i))
                .limit(MAX_CHARTS)
                .mapToObj(i -> of(table, series, i))
                .flatMap(Optional::stream))
        .toList();
  }

  private static Optional<LineChart> of(ResultTable table, TimeSeries series, int column) {
    var groups = series.groups().entrySet().stream().limit(MAX_LINES).toList();
    // The rows of all drawn groups, each with its position on the time axis, earliest first.
    List<Map.Entry<Long, List<String>>> points =
        groups.stream()
            .flatMap(group -> group.getValue().entrySet().stream())
            .sorted(Comparator.comparing(Map.Entry::getKey))
            .toList();
    DoubleSummaryStatistics range =
        points.stream()
            .mapToDouble(point -> Numbers.parse(point.getValue().get(column), '.'))
            .filter(Double::isFinite)
            .summaryStatistics();
    long from = points.getFirst().getKey();
    long to = points.getLast().getKey();
    if (range.getCount() == 0 || from == to) {
      return Optional.empty();
    }
    var title = new StringBuilder(table.columns().get(column).name());
    title.append(" by ").append(table.columns().get(series.time()).name());
    series.labels().forEach(i -> title.append(" and ").append(table.columns().get(i).name()));
    if (groups.size() < series.groups().size()) {
      title.append(", first %d of %d groups".formatted(groups.size(), series.groups().size()));
    }
    return Optional.of(
        new LineChart(
            title + (table.whole() ? "" : ", first rows only"),
            groups.stream()
                .map(it ->
                    new Line(label(it.getKey()), path(it.getValue(), column, from, to, range)))
                .toList(),
            Rounding.of(BigDecimal.valueOf(range.getMin())),
            Rounding.of(BigDecimal.valueOf(range.getMax())),
            points.getFirst().getValue().get(series.time()),
            points.getLast().getValue().get(series.time())));
  }

  private static String label(List<String> cells) {
    return String.join(", ", cells.stream().map(it -> it.isEmpty() ? "(empty)" : it).toList());
  }

  /// Returns the SVG path of one group's line. The times `from` to `to` map to x = 0 to 100. The
  /// highest value in `range` maps to y = 0 and the lowest to 100, because SVG's y axis points
  /// down.
  private static String path(
      NavigableMap<Long, List<String>> rows,
      int column,
      long from,
      long to,
      DoubleSummaryStatistics range) {
    double height = range.getMax() - range.getMin();
    var path = new StringBuilder();
    boolean continuesLine = false;
    for (var row : rows.entrySet()) {
      double value = Numbers.parse(row.getValue().get(column), '.');
      if (Double.isFinite(value)) {
        // `L` continues the line, and `M` starts a new one after a gap. The zero-length segment
        // `h0` makes an isolated value between two gaps visible.
        path.append(
            String.format(
                Locale.ROOT,
                continuesLine ? "L%.2f %.2f" : "M%.2f %.2fh0",
                100.0 * (row.getKey() - from) / (to - from),
                height == 0 ? 50 : 100 * (range.getMax() - value) / height));
      }
      continuesLine = Double.isFinite(value);
    }
    return path.toString();
  }
}
