package dev.millrace.analysis.ecg;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.List;
import java.util.function.DoubleFunction;

/// Analyses the leads of an ECG, and writes `beats.csv`, `variability.csv`, the charts [#BEATS] and
/// [#RATE], and the report's statistics. The caller is responsible for charting the leads
/// themselves. Not thread-safe.
public final class EcgAnalysis {
  /// The name of the chart that shows each beat's label, as a [BeatLabel#number].
  public static final String BEATS = "ECG beats";

  /// The channel of the chart that shows the instantaneous heart rate of each RR interval.
  public static final String RATE = "ECG heart rate";

  public static final double MIN_HERTZ = 50;
  private static final double MAX_HERTZ = 100_000;

  /// Each lead takes up to 3 MiB of memory.
  private static final int MAX_LEADS = 12;

  private final RhythmResults results;
  private final QrsFinder finder;

  /// @param leads the names of the leads. Only the first 12 are searched for beats
  /// @param clock formats seconds since sample 0 as a time in the recording
  /// @throws UnreadableTableException if beats can't be detected at this sampling rate
  public EcgAnalysis(
      List<String> leads,
      double hertz,
      DoubleFunction<String> clock,
      Template template,
      Output output,
      Findings findings)
      throws IOException {
    if (!(hertz >= MIN_HERTZ && hertz <= MAX_HERTZ)) {
      throw new UnreadableTableException(
          leads.getFirst(),
          "it has " + CsvWriter.plain(Figures.round(hertz)) + " samples per second",
          "give an ECG with 50 to 100,000");
    }
    List<String> used = leads.stream().limit(MAX_LEADS).toList();
    this.results = new RhythmResults(used, hertz, clock, template, output, findings);
    this.finder = new QrsFinder(used.size(), hertz, results.listener());
  }

  /// Adds the next sample of each lead, in any unit. NaN is a missing sample.
  public void add(double... values) throws IOException {
    finder.add(values);
    results.flush();
  }

  /// Adds `count` samples of each lead. None may be missing or beyond the range of `float`.
  public void addAll(double[][] leads, int count) throws IOException {
    finder.addAll(leads, count);
    results.flush();
  }

  /// Adds `count` missing samples, in constant time.
  public void skip(long count) {
    finder.skip(count);
  }

  public void finish() throws IOException {
    results.finish(finder.finish());
  }
}
