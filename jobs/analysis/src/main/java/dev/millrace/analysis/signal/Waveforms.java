package dev.millrace.analysis.signal;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Analyses a recording with waveforms in one pass: counts, `cleaned.csv`, `rejects.csv`, a chart
/// of each channel, and the beats of one lead. Not thread-safe.
final class Waveforms implements SignalReader.Frames {
  private static final int ROWS_BETWEEN_CHECKS = 1 << 12;

  private final Output output;
  private final Findings findings;
  private final FrameRows rows;
  private final FrameRows.Target target = this::row;
  private final double framesPerSecond;
  private final double frameSeconds;
  private final int timeDecimals;
  private final NumberRows cleaned;
  private final CsvWriter rejects;
  private final Track[] tracks;
  private final boolean rejecting;

  /// The time at which the next frame is due.
  private double dueSeconds;

  private long rowsSeen;

  /// @param names of the channels, each different
  /// @param lead the channel in which beats are searched
  Waveforms(
      SignalReader reader,
      List<String> names,
      Optional<Integer> lead,
      Template template,
      Output output,
      Findings findings)
      throws IOException {
    this.output = output;
    this.findings = findings;
    this.rows = new FrameRows(reader.channels(), reader.framesPerSecond());
    this.framesPerSecond = reader.framesPerSecond();
    this.frameSeconds = 1 / framesPerSecond;
    this.timeDecimals = rows.timeDecimals();
    OutputStream table = output.create("cleaned.csv");
    CsvWriter header = new CsvWriter(table).text("Time [s]");
    this.cleaned = new NumberRows(table);
    this.rejects = output.csv("rejects.csv", "line", "reason", "text");
    this.tracks = new Track[names.size()];
    boolean anyRejects = false;
    for (int i = 0; i < tracks.length; i++) {
      Channel channel = reader.channels().get(i);
      header.text(Signals.heading(names.get(i), channel.unit()));
      tracks[i] = new Track(names.get(i), channel, template, lead.equals(Optional.of(i)));
      anyRejects |= tracks[i].outside == Column.Outside.REJECT;
    }
    header.endRow();
    this.rejecting = anyRejects;
  }

  @Override
  public void frame(double seconds, double[] values) throws IOException {
    // The readers join frames that are less than half a sample apart.
    if (seconds - dueSeconds > frameSeconds / rows.rowsPerFrame() / 4) {
      for (Track track : tracks) {
        track.gap(dueSeconds, seconds);
      }
    }
    rows.split(seconds, values, target);
    dueSeconds = seconds + frameSeconds;
  }

  @Override
  public void reject(long count, String reason, String place) throws IOException {
    rejects.number(findings.rowsIn() + 1).text(reason).text(place).endRow();
    findings.rejected(count * rows.rowsPerFrame());
  }

  void finish() throws IOException {
    cleaned.flush();
    for (Track track : tracks) {
      track.finish();
    }
  }

  private void row(double seconds, double[] values) throws IOException {
    if (rowsSeen++ % ROWS_BETWEEN_CHECKS == 0) {
      output.check();
    }
    if (rejecting && isRejected(seconds, values)) {
      return;
    }
    findings.kept(1);
    cleaned.cell(seconds, timeDecimals);
    for (int i = 0; i < tracks.length; i++) {
      double value =
          values[i] == FrameRows.NOT_DUE ? Double.NaN : tracks[i].take(seconds, values[i]);
      cleaned.cell(value, tracks[i].decimals);
    }
    cleaned.endRow();
  }

  private boolean isRejected(double seconds, double[] values) throws IOException {
    for (int i = 0; i < tracks.length; i++) {
      if (tracks[i].rejects(values[i])) {
        rejects
            .number(findings.rowsIn() + 1)
            .text(tracks[i].name + " is outside its range")
            .text(
                CsvWriter.plain(values[i])
                    + " at second "
                    + CsvWriter.plain(NumberRows.round(seconds, timeDecimals)))
            .endRow();
        findings.rejected(1);
        for (int k = 0; k < tracks.length; k++) {
          if (values[k] != FrameRows.NOT_DUE) {
            tracks[k].pass(seconds, Double.NaN);
          }
        }
        return true;
      }
    }
    return false;
  }

  /// What becomes of the samples of one channel.
  private final class Track {
    final String name;
    final int decimals;
    final Column.Outside outside;
    private final String unit;
    private final double hertz;
    private final double min;
    private final double max;
    private final double[] noSignal;
    private final ChannelCounter counter;
    private final ChartWriter chart;
    private final @Nullable EcgAnalysis ecg;
    private long samples;

    Track(String name, Channel channel, Template template, boolean isLead) throws IOException {
      this.name = name;
      this.unit = channel.unit();
      this.decimals = NumberRows.decimals(channel.resolution());
      this.hertz = channel.samplesPerFrame() * framesPerSecond;
      // A waveform often has the name of the rate that is derived from it, such as RESP.
      Optional<Column> column =
          template
              .column(name)
              .filter(one ->
                  hertz <= Signals.FASTEST_TREND_HERTZ
                      || one.unit().orElse(unit).equalsIgnoreCase(unit));
      this.min = column.flatMap(Column::min).orElse(Double.NEGATIVE_INFINITY);
      this.max = column.flatMap(Column::max).orElse(Double.POSITIVE_INFINITY);
      this.outside = column.flatMap(Column::outside).orElse(Column.Outside.DROP);
      this.noSignal =
          column.map(Column::noSignal).orElse(List.of()).stream()
              .mapToDouble(Double::doubleValue)
              .toArray();
      this.counter = findings.channel(name, unit);
      this.chart = new ChartWriter(output, findings.chartFile());
      this.ecg =
          isLead
              ? new EcgAnalysis(List.of(name), hertz, CsvWriter::plain, template, output, findings)
              : null;
    }

    boolean rejects(double value) {
      return outside == Column.Outside.REJECT
          && Double.isFinite(value)
          && isOutside(NumberRows.round(value, decimals))
          && !isNoSignal(NumberRows.round(value, decimals));
    }

    /// Counts a sample, and returns what is kept of it, or NaN.
    double take(double seconds, double sample) throws IOException {
      double value = NumberRows.round(sample, decimals);
      if (Double.isNaN(value)) {
        counter.missing(1);
      } else if (isNoSignal(value) || (isOutside(value) && outside != Column.Outside.FLAG)) {
        counter.dropped();
        value = Double.NaN;
      } else {
        counter.add(value);
        if (isOutside(value)) {
          counter.flagged();
        }
      }
      pass(seconds, value);
      return value;
    }

    void pass(double seconds, double value) throws IOException {
      chart.add(seconds, value);
      samples++;
      if (ecg != null) {
        ecg.add(value);
      }
    }

    void gap(double fromSeconds, double toSeconds) throws IOException {
      chart.add(fromSeconds, Double.NaN);
      long absent = Math.max(0, Math.round(toSeconds * hertz) - samples);
      samples += absent;
      if (ecg != null) {
        ecg.skip(absent);
      }
    }

    void finish() throws IOException {
      chart.finish();
      findings.chart(chart.describe(name, unit));
      if (ecg != null) {
        ecg.finish();
      }
    }

    private boolean isOutside(double value) {
      return value < min || value > max;
    }

    private boolean isNoSignal(double value) {
      for (double code : noSignal) {
        if (value == code) {
          return true;
        }
      }
      return false;
    }
  }
}
