package dev.millrace.console.analyses;

import dev.millrace.analysis.chart.ChartView;
import dev.millrace.analysis.ecg.BeatLabel;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A few seconds of an ECG, drawn as on paper at 25 mm/s. All lengths are in millimetres.
///
/// @param seconds the time of the event that the strip shows
/// @param fromSeconds the time at which the strip begins
/// @param trace the waveform as an SVG path
/// @param gain the gain in mm/mV, or empty if the trace is merely scaled to fit, as when the lead's
///   unit isn't a voltage
public record EcgStrip(
    String title, double seconds, String trace, Optional<Double> gain, List<Mark> beats) {
  /// The length of a strip. Together with the calibration pulse, it fits between the margins of A4.
  static final int SECONDS = 7;

  private static final int MM_PER_SECOND = 25;

  /// The space to the left of the trace for the calibration pulse, which shows the height of 1 mV.
  private static final int PULSE_WIDTH = 10;

  public static final int WIDTH = PULSE_WIDTH + MM_PER_SECOND * SECONDS;
  public static final int HEIGHT = 35;

  /// The maximum height of the trace, which leaves space for the beat letters above it.
  private static final double MAX_TRACE_HEIGHT = 28;

  private static final double TRACE_CENTRE_Y = 20;

  /// The letter that classifies a heartbeat, such as `N` for normal, and its horizontal position.
  public record Mark(String x, String letter) {}

  /// Builds a strip that starts at `from` seconds.
  ///
  /// @param samples the signal. Each *column* holds the lowest and highest value in a short span of
  ///   time
  /// @param beats the heartbeats, one per column. The column's `max` is the ordinal of the beat's
  ///   `BeatLabel`
  /// @param unit the unit of the samples, such as `mV`
  static EcgStrip of(
      String title,
      double seconds,
      double from,
      List<ChartView.Column> samples,
      List<ChartView.Column> beats,
      String unit) {
    DoubleSummaryStatistics range =
        samples.stream()
            .flatMapToDouble(one -> DoubleStream.of(one.min(), one.max()))
            .filter(Double::isFinite)
            .summaryStatistics();
    double span = range.getCount() == 0 ? 0 : range.getMax() - range.getMin();
    // Use the highest standard gain (10, 5 or 2.5 mm/mV) at which the trace fits. If none fits, or
    // the unit isn't a voltage, stretch the trace to the full height. `scale` is in mm per unit.
    Optional<Double> millivolts = millivoltsPerUnit(unit);
    Optional<Double> gain =
        millivolts.flatMap(factor ->
            Stream.of(10.0, 5.0, 2.5)
                .filter(it -> it * factor * span <= MAX_TRACE_HEIGHT)
                .findFirst());
    double scale =
        gain.map(it -> it * millivolts.orElseThrow())
            .orElse(span > 0 ? MAX_TRACE_HEIGHT / span : 1);
    // Draw through each column's minimum and maximum, centred vertically. After a gap, the SVG
    // command `M` moves to the next point without drawing a line.
    StringBuilder trace = new StringBuilder();
    char command = 'M';
    for (ChartView.Column column : samples) {
      for (double value :
          DoubleStream.of(column.min(), column.max())
              .filter(Double::isFinite)
              .distinct()
              .toArray()) {
        // The middle of the value range goes at `TRACE_CENTRE_Y`. In SVG, y grows downwards.
        double y = TRACE_CENTRE_Y - scale * (value - range.getMin() - span / 2);
        trace.append(command).append(x(column.seconds() - from)).append(' ').append(millimetres(y));
        command = 'L';
      }
      command = column.gap() ? 'M' : command;
    }
    List<BeatLabel> labels = List.of(BeatLabel.values());
    return new EcgStrip(
        title,
        seconds,
        trace.isEmpty() ? "M0 0" : trace.toString(),
        gain,
        beats.stream()
            .filter(beat -> Float.isFinite(beat.max()))
            .map(beat ->
                new Mark(
                    x(beat.seconds() - from),
                    labels.get(Math.clamp((int) beat.max(), 0, labels.size() - 1)).symbol()))
            .toList());
  }

  /// Returns empty if the unit isn't a voltage. `µV` is listed twice: with the micro sign, and with
  /// the Greek letter mu.
  private static Optional<Double> millivoltsPerUnit(String unit) {
    return Optional.ofNullable(
        Map.of("mV", 1.0, "mv", 1.0, "uV", 1e-3, "µV", 1e-3, "μV", 1e-3, "V", 1e3).get(unit));
  }

  private static String x(double seconds) {
    return millimetres(PULSE_WIDTH + MM_PER_SECOND * seconds);
  }

  private static String millimetres(double length) {
    return Double.toString(Math.rint(length * 100) / 100);
  }

  /// Returns the paper's grid lines, `step` millimetres apart, as an SVG path. In such a path, `M`
  /// moves to a point, and `v` and `h` draw a vertical and a horizontal line of the given length.
  public static String grid(int step) {
    return Stream.concat(
            IntStream.rangeClosed(0, WIDTH / step).mapToObj(i -> "M" + i * step + " 0v" + HEIGHT),
            IntStream.rangeClosed(0, HEIGHT / step).mapToObj(i -> "M0 " + i * step + "h" + WIDTH))
        .collect(Collectors.joining());
  }

  /// Returns the calibration pulse as an SVG path: a rectangular step that is 1 mV high and 0.2 s
  /// (5 mm) wide. Returns empty if the trace isn't drawn to scale.
  public Optional<String> calibration() {
    return gain.map(height -> "M1 25h2v-" + height + "h5v" + height + "h1");
  }

  public String scale() {
    return MM_PER_SECOND
        + " mm/s, "
        + gain.map(it -> Figures.rounded(it) + " mm/mV").orElse("height not to scale");
  }
}
