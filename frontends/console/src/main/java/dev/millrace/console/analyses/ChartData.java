package dev.millrace.console.analyses;

import static dev.millrace.base.MillraceException.invalid;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.analysis.chart.ChartReader;
import dev.millrace.analysis.chart.ChartView;
import dev.millrace.analysis.ecg.BeatLabel;
import dev.millrace.analysis.report.Report;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.stream.Collectors;

/// Serves chart data to the web console. The analysis of a patient-monitor recording has several
/// charts, and a request asks for a time range of one of them, either as JSON for `charts.js` or as
/// a table.
///
/// The range is divided into short intervals called *columns*, like the pixel columns of a plot.
/// Each has the minimum and maximum value in its interval. A view's `widthSeconds()` is the length
/// of a column, or 0 if each column is a single sample.
public final class ChartData {
  private static final int TABLE_ROWS = 200;

  /// The dialog that shows a chart's visible values as a table.
  ///
  /// @param beats whether the values are `BeatLabel` numbers, which classify heartbeats, rather
  ///   than measurements
  public record Table(Report.Chart chart, boolean beats, Timeline timeline, ChartView view) {
    /// Returns the text for one column of a beat chart. If each column is a single beat, this is
    /// the beat's symbol. If columns cover an interval, it says whether all beats in the interval
    /// are normal (`N`).
    public String label(ChartView.Column column) {
      // NORMAL has the lowest number, so it is a column's maximum only if all its beats are normal.
      List<BeatLabel> labels = Arrays.asList(BeatLabel.values());
      BeatLabel highest = labels.get(Math.clamp((int) column.max(), 0, labels.size() - 1));
      if (view.widthSeconds() > 0) {
        return highest == BeatLabel.NORMAL ? "All N" : "Not all N";
      }
      return highest.symbol();
    }
  }

  private ChartData() {}

  static void addTo(Routes routes) {
    routes.get("/analyses/{bucket}/chart", ChartData::json);
    routes.get("/analyses/{bucket}/table", ChartData::table);
    routes.get("/analyses/{bucket}/early", ChartData::nextEarlyBeat);
  }

  /// Sends a chart's time range as JSON, such as `{"width":0.5,"columns":[[12.0,61.0,64.0,0]]}`.
  /// Each column is `[seconds, min, max, gap]`, and at most 64 characters long. `gap` is 1 if a gap
  /// in the data begins in the column, so that no line should be drawn to the next one.
  private static void json(ConsoleRequest request) {
    ChartView view = view(request, ChartView.MAX_COLUMNS);
    String json =
        view.columns().stream()
            .map(column ->
                String.join(
                    ",",
                    Double.toString(column.seconds()),
                    number(column.min()),
                    number(column.max()),
                    column.gap() ? "1" : "0"))
            .map(fields -> "[" + fields + "]")
            .collect(
                Collectors.joining(
                    ",", "{\"width\":" + view.widthSeconds() + ",\"columns\":[", "]}"));
    send(request, json);
  }

  /// Responds with the time, in seconds, of the next premature beat after a given time. After the
  /// last one, the search wraps around to the first.
  private static void nextEarlyBeat(ConsoleRequest request) {
    ChartReader beats = chartReader(request);
    DoublePredicate isPremature =
        value -> value == BeatLabel.EARLY.number() || value == BeatLabel.EARLY_OTHER_SHAPE.number();
    double seconds =
        beats
            .nextMatchingTime(seconds(request, "after"), isPremature)
            .orElseGet(() ->
                beats
                    .nextMatchingTime(Double.NEGATIVE_INFINITY, isPremature)
                    .orElseThrow(
                        () -> invalid("chart: it has no premature beat: reload the page")));
    send(request, Double.toString(seconds));
  }

  private static void send(ConsoleRequest request, String json) {
    request.respond("application/json", json.getBytes(US_ASCII));
  }

  private static void table(ConsoleRequest request) {
    Report report = ResultFolder.of(request).report(request.millrace());
    Report.Chart chart =
        report.charts().stream()
            .filter(one -> one.file().equals(request.query().text("chart")))
            .findAny()
            .orElseThrow(() -> invalid("chart: not in this analysis: reload the page"));
    ChartView view = view(request, TABLE_ROWS);
    double from = seconds(request, "from");
    double to = seconds(request, "to");
    // A view has an extra column on each side, so that a line can reach the edge. Leave those out.
    List<ChartView.Column> inside =
        view.columns().stream()
            .filter(one -> one.seconds() + view.widthSeconds() >= from && one.seconds() <= to)
            .toList();
    request.dialog(
        "analyses/table",
        new Table(
            chart,
            ChartGroup.isBeatChart(report, chart),
            Timeline.of(report.start()),
            new ChartView(view.widthSeconds(), inside)));
  }

  private static ChartView view(ConsoleRequest request, int columns) {
    double from = seconds(request, "from");
    double to = seconds(request, "to");
    return chartReader(request).view(from, to, columns);
  }

  private static ChartReader chartReader(ConsoleRequest request) {
    return new ChartReader(
        ResultFolder.of(request).source(request.millrace(), request.query().required("chart")));
  }

  /// Parses the query parameter `name` as a number of seconds, such as `12.5` or `1e-3`.
  private static double seconds(ConsoleRequest request, String name) {
    String text = request.query().required(name);
    if (!text.matches("-?[0-9]{1,12}(?:\\.[0-9]{1,20})?(?:[eE]-?[0-9]{1,2})?")) {
      throw invalid(name + ": not a time: write a number of seconds");
    }
    return Double.parseDouble(text);
  }

  private static String number(float value) {
    return Float.isFinite(value) ? Float.toString(value) : "null";
  }
}
