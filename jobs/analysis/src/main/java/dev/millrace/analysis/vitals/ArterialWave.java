package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.NameWords;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.template.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// Derives the systolic, diastolic and mean pressure from the waveform of an arterial line, as the
/// highest, lowest and mean sample in each two-second window. Not thread-safe.
public final class ArterialWave {
  /// The minimum sampling rate of a waveform. A slower channel holds individual measurements.
  public static final double MIN_HERTZ = 20;

  /// A window of this length contains a whole beat at any heart rate of 30 per minute or more.
  private static final double WINDOW_SECONDS = 2;

  private static final List<String> PARTS = List.of("Sys", "Dias", "Mean");

  private record Part(Column column, DerivedSign sign, ChartWriter chart) {}

  private final List<Part> parts = new ArrayList<>();
  private final Findings findings;
  private final double minSamplesPerWindow;
  private DoubleSummaryStatistics window = new DoubleSummaryStatistics();
  private double windowStartSeconds = Double.NEGATIVE_INFINITY;

  public ArterialWave(
      String name,
      double hertz,
      DoubleFunction<String> timeFormatter,
      Template template,
      Output output,
      Findings findings) {
    this.findings = findings;
    this.minSamplesPerWindow = 0.75 * WINDOW_SECONDS * hertz;
    for (String part : PARTS) {
      Column column =
          template
              .findByNameOrAlias("ABP" + part)
              .orElseGet(() -> Column.plain(part, Optional.empty(), Column.Type.NUMBER))
              .withNameAndUnit(derivedChannelName(name, part), Optional.of("mmHg"), limit -> limit);
      var sign = new DerivedSign(column, template, timeFormatter);
      var chart = new ChartWriter(output, findings.chartFile());
      sign.drawOn(chart);
      parts.add(new Part(column, sign, chart));
    }
  }

  /// Whether a wave with this name and unit is an arterial pressure in mmHg. The name must mention
  /// a blood pressure, but not one part of it (such as systolic), a cuff, or a word that suggests
  /// something else (such as `alarm`). If there is no unit, the whole name must be recognized.
  public static boolean isArterialPressure(String name, String unit) {
    NameWords words = NameWords.of(name);
    return words.mentionsBloodPressure()
        && words.vitalSign().isEmpty()
        && !NameWords.of(name.replaceAll("(?i)wave(?:form)?|raw", ""))
            .has(NameWords.Term.OTHER, NameWords.Term.CUFF)
        && (unit.isEmpty() ? words.understood() : Units.comparisonKey(unit).equals("mmhg"));
  }

  /// The name of one pressure of a wave, such as `ABP wave Sys`.
  public static String derivedChannelName(String wave, String part) {
    return wave + " wave " + part;
  }

  /// Adds a sample. Samples must be in time order, and a value that is not finite counts as
  /// missing.
  public void add(double seconds, double value) throws IOException {
    if (seconds >= windowStartSeconds + WINDOW_SECONDS) {
      endWindow();
      windowStartSeconds = Math.floor(seconds / WINDOW_SECONDS) * WINDOW_SECONDS;
    }
    if (Double.isFinite(value)) {
      window.accept(value);
    }
  }

  private void endWindow() throws IOException {
    if (window.getCount() >= minSamplesPerWindow) {
      double[] pressures = {window.getMax(), window.getMin(), window.getAverage()};
      for (int i = 0; i < pressures.length; i++) {
        parts.get(i).sign.add(windowStartSeconds, Math.rint(pressures[i]));
      }
    }
    window = new DoubleSummaryStatistics();
  }

  public void finish() throws IOException {
    endWindow();
    for (Part part : parts) {
      Column column = part.column;
      findings.derived(column.name(), part.sign.finish(windowStartSeconds));
      Report.Chart drawn = part.chart.describe(column.name(), "mmHg");
      findings.addChart(
          new Report.Chart(
              drawn.file(),
              findings.personNames().stream().findFirst().orElse(""),
              drawn.channel(),
              drawn.unit(),
              drawn.fromSeconds(),
              drawn.toSeconds(),
              column.low(),
              column.high()));
    }
  }
}
