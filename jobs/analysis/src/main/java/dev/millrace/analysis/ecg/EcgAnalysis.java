package dev.millrace.analysis.ecg;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Findings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Analyses one ECG lead, and writes `beats.csv`, the charts [#BEATS] and [#RATE], and the report's
/// figures. The chart of the lead itself is the caller's. Not thread-safe.
public final class EcgAnalysis {
  /// The channel of the chart that has a value at each beat: its label's [BeatLabel#number].
  public static final String BEATS = "ECG beats";

  /// The channel of the chart that has the rate of each RR interval.
  public static final String RATE = "ECG heart rate";

  public static final double MIN_HERTZ = 50;
  private static final double MAX_HERTZ = 100_000;

  private final Findings findings;
  private final Lead lead;
  private final List<Beat> found = new ArrayList<>();
  private final CsvWriter table;
  private final ChartWriter beats;
  private final ChartWriter rate;
  private double lastSeconds = Double.NaN;

  /// @throws BadRecording if beats can't be found at this rate of samples
  public EcgAnalysis(String name, double hertz, Output output, Findings findings)
      throws IOException {
    if (!(hertz >= MIN_HERTZ && hertz <= MAX_HERTZ)) {
      throw new BadRecording(
          name,
          "it has " + CsvWriter.plain(Figures.round(hertz)) + " samples per second",
          "give an ECG with 50 to 100,000");
    }
    this.findings = findings;
    this.lead = new Lead(name, hertz, found::add);
    this.table = output.csv("beats.csv", "sample", "label");
    this.beats = new ChartWriter(output, findings.chartFile());
    this.rate = new ChartWriter(output, findings.chartFile());
  }

  /// Adds the next sample, in any unit. NaN is a missing sample.
  public void add(double value) throws IOException {
    lead.add(value);
    if (!found.isEmpty()) {
      writeBeats();
    }
  }

  /// Adds `count` missing samples, in constant time.
  public void skip(long count) throws IOException {
    lead.skip(count);
    writeBeats();
  }

  public void finish() throws IOException {
    EcgSummary summary = lead.finish();
    writeBeats();
    beats.finish();
    rate.finish();
    findings.chart(beats.describe(BEATS, ""));
    findings.chart(rate.describe(RATE, "bpm"));
    findings.ecg(summary);
    if (summary.beats() == 0) {
      findings.warn(
          "no beats were found in " + summary.lead() + ": the template can name another lead");
    }
  }

  private void writeBeats() throws IOException {
    for (Beat beat : found) {
      table.number(beat.sample()).text(beat.label().symbol()).endRow();
      beats.add(beat.seconds(), beat.label().number());
      if (!Double.isNaN(beat.intervalSeconds())) {
        rate.add(beat.seconds(), Math.rint(600 / beat.intervalSeconds()) / 10);
      } else if (!Double.isNaN(lastSeconds)) {
        rate.add(lastSeconds, Double.NaN);
      }
      lastSeconds = beat.seconds();
    }
    found.clear();
  }
}
