package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.function.DoubleFunction;

/// A vital sign that is computed from a waveform. It gets the same statistics as a column with the
/// same values would, so that the outcome does not depend on the format of the recording. Not
/// thread-safe.
///
/// The statistics come from a `SignSeries`, which normally reads one person's cells from the rows
/// of a table. This class feeds it each value as a row with a single cell, at index 0. There is no
/// person, so the name is empty, and the recording starts at time 0. The row number is always 0,
/// which tells the series that there are no empty cells between the values.
public final class DerivedSign {
  private final SignSeries series;
  private final Column column;
  private long lastMicros;

  /// @param timeFormatter formats seconds as a time in the recording
  public DerivedSign(Column column, Template template, DoubleFunction<String> timeFormatter) {
    this.column = column;
    this.series =
        new SignSeries(
            SignTables.discardingOutput(
                column.name(),
                template,
                new Timeline(0, micros -> timeFormatter.apply(micros / 1e6))),
            "",
            column,
            0);
  }

  void drawOn(ChartWriter chart) {
    series.setChart(chart);
  }

  /// Adds a value. Values must be in time order, and one outside the sign's possible range is
  /// dropped.
  public void add(double seconds, double value) throws IOException {
    var cells = new Cells(1);
    cells.add(
        0, column.isPossibleValue(value) ? Cells.State.VALUE : Cells.State.IMPOSSIBLE, value, "");
    cells.countIn(0, series.counter());
    lastMicros = Math.round(seconds * 1e6);
    series.add(0, lastMicros, cells, 0);
  }

  /// Returns the sign's statistics for a recording that ends at `seconds`. They are detailed (the
  /// `true` below), so they include the extremes and the full lists of episodes and gaps.
  public Report.Sign finish(double seconds) throws IOException {
    return series.finish(0, Math.max(lastMicros, Math.round(seconds * 1e6)), true);
  }
}
