package dev.millrace.analysis.signal;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Processes the samples of one channel of an EDF or WFDB recording: it drops or flags values that
/// are out of range or mean "no signal", counts them for the report, and writes the channel's
/// chart. Not thread-safe.
///
/// The samples arrive as *cells*, one for each row (point in time) of the recording. NaN is a
/// missing value. `FrameRows.NO_SAMPLE` means that the channel isn't sampled at that row's time,
/// and such a cell is neither counted nor charted.
final class ChannelProcessor {
  final Channel channel;

  /// The number of decimal places to which samples are rounded.
  final int decimals;

  private final boolean isVitalSign;
  private final Column.Outside outOfRangeAction;
  private final double min;
  private final double max;
  private final double[] noSignalCodes;
  private final ChannelCounter counter;
  private final @Nullable ChartWriter chart;
  private boolean lastBatchAllValid;

  /// Creates the processor for one channel.
  ///
  /// @param isVitalSign whether the channel is a vital sign, such as a heart rate, rather than a
  ///   waveform. No chart is written for a vital sign, because the table analysis has already
  ///   written one
  /// @param vitalSigns the statistics of all vital signs, by name
  /// @param template the analysis settings, with each channel's valid range and "no signal" codes
  ChannelProcessor(
      Channel channel,
      boolean isVitalSign,
      Map<String, Report.Sign> vitalSigns,
      Template template,
      Output output,
      Findings findings) {
    this.channel = channel;
    this.isVitalSign = isVitalSign;
    this.decimals = NumberRows.decimalsForResolution(channel.resolution());
    String unit = channel.unit();
    // Find the template's rules for this channel. For a waveform, they apply only if the units
    // match. For a vital sign, they always apply.
    Optional<Column> column =
        template
            .column(channel.name())
            .filter(one -> isVitalSign || one.unit().orElse(unit).equalsIgnoreCase(unit));
    // Ignore the rules' range if a vital sign's values seem to be in another unit.
    Optional<Column> range = column.filter(one -> !isVitalSign || !hasOtherUnit(one, vitalSigns));
    // Widen the range by the samples' rounding error (`halfStep`, half the channel's resolution).
    this.min = range.flatMap(Column::min).orElse(Double.NEGATIVE_INFINITY) - channel.halfStep();
    this.max = range.flatMap(Column::max).orElse(Double.POSITIVE_INFINITY) + channel.halfStep();
    this.outOfRangeAction = column.flatMap(Column::outside).orElse(Column.Outside.DROP);
    // These are the values that a monitor writes for a loose sensor. They aren't applied here if
    // their meaning depends on other channels (`noSignalWith`).
    this.noSignalCodes =
        column
            .filter(one -> one.noSignalWith().isEmpty())
            .map(Column::noSignal)
            .orElse(List.of())
            .stream()
            .mapToDouble(Double::doubleValue)
            .toArray();
    this.counter = findings.channel(channel.name(), unit);
    this.chart = isVitalSign ? null : new ChartWriter(output, findings.chartFile());
  }

  /// Whether a vital sign seems to be in a different unit than the template's range, as with
  /// temperatures in °F. This is assumed if its mean is outside the range although none of its
  /// values was flagged.
  private boolean hasOtherUnit(Column column, Map<String, Report.Sign> vitalSigns) {
    Report.Sign found = vitalSigns.getOrDefault(channel.name(), vitalSigns.get(column.name()));
    return found != null
        && found.values().flagged() == 0
        && found.values().mean().filter(mean -> !column.isPossibleValue(mean)).isPresent();
  }

  /// Whether an out-of-range sample discards its whole row, including the other channels' samples.
  boolean mayReject() {
    return outOfRangeAction == Column.Outside.REJECT;
  }

  /// Whether the caller must discard the whole row that contains this sample.
  boolean rejects(double sample) {
    return mayReject() && Double.isFinite(sample) && isOutside(sample) && !isNoSignal(sample);
  }

  /// Counts and charts this channel's cells in a batch of rows. Each cell is replaced in place by
  /// its cleaned value, or by NaN if it is dropped.
  ///
  /// @param seconds the time of each row
  void add(double[] seconds, double[] cells, int rows) throws IOException {
    // Fast path for a waveform: if every cell is in range, `roundAll` rounds them all and returns
    // true, and they can be counted and charted in bulk. This test uses the template's own range,
    // without the widening, so borderline samples take the slow path.
    lastBatchAllValid =
        rows > 0
            && !isVitalSign
            && noSignalCodes.length == 0
            && NumberRows.roundAll(
                cells, rows, decimals, min + channel.halfStep(), max - channel.halfStep());
    if (lastBatchAllValid && chart != null) {
      counter.addAll(cells, rows);
      chart.addAll(seconds, cells, rows);
    } else {
      clean(cells, rows);
      draw(seconds, cells, rows);
    }
  }

  /// Whether the last batch took the fast path, which means that every row had a valid, in-range
  /// sample for this channel. Always false for a vital sign or a channel with "no signal" codes.
  boolean lastBatchWasAllValid() {
    return lastBatchAllValid;
  }

  /// Rounds, counts and cleans the cells one by one. A vital sign's sample is first converted to
  /// the simplest number within its rounding error (`displayedValue`).
  private void clean(double[] cells, int rows) {
    for (int row = 0; row < rows; row++) {
      if (cells[row] != FrameRows.NO_SAMPLE) {
        cells[row] =
            cleanAndCount(
                NumberRows.round(
                    isVitalSign ? channel.displayedValue(cells[row]) : cells[row], decimals));
      }
    }
  }

  private void draw(double[] seconds, double[] cells, int rows) throws IOException {
    for (int row = 0; chart != null && row < rows; row++) {
      if (cells[row] != FrameRows.NO_SAMPLE) {
        chart.add(seconds[row], cells[row]);
      }
    }
  }

  /// Marks the start of a gap in the recording, by adding a missing value to the chart.
  void beginGap(double seconds) throws IOException {
    if (chart != null) {
      chart.add(seconds, Double.NaN);
    }
  }

  void finish(Findings findings) throws IOException {
    if (chart != null) {
      chart.finish();
      findings.addChart(chart.describe(channel.name(), channel.unit()));
    }
  }

  /// Counts a value and returns it, or returns NaN if it is dropped. A "no signal" code is always
  /// dropped. An out-of-range value is dropped unless the template says to keep and flag it.
  private double cleanAndCount(double value) {
    if (Double.isNaN(value)) {
      counter.countMissing(1);
    } else if (isNoSignal(value) || (isOutside(value) && outOfRangeAction != Column.Outside.FLAG)) {
      counter.countDropped();
      return Double.NaN;
    } else {
      counter.add(value);
      if (isOutside(value)) {
        counter.countFlagged();
      }
    }
    return value;
  }

  private boolean isOutside(double value) {
    return value < min || value > max;
  }

  private boolean isNoSignal(double value) {
    for (double code : noSignalCodes) {
      if (Math.abs(value - code) <= channel.halfStep()) {
        return true;
      }
    }
    return false;
  }
}
