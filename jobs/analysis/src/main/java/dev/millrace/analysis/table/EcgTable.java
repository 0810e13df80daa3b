package dev.millrace.analysis.table;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Moment;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes one column of a table to the analysis of an ECG, with the samples that a gap lacks.
final class EcgTable implements Algorithm {
  /// A shorter step may come from rounded times.
  private static final long LEAST_GAP_MICROS = 15_000;

  private final String file;
  private final Layout layout;
  private final Findings findings;
  private final EcgAnalysis ecg;
  private final ChartWriter chart;
  private @Nullable Moment last;
  private long samples;
  private long rowsOfLastTime;
  private long stepMicros;

  EcgTable(String file, Layout layout, Output output, Findings findings) throws IOException {
    this.file = file;
    this.layout = layout;
    this.findings = findings;
    this.stepMicros = layout.sampling().stepMicros();
    Column lead = layout.fields().get(layout.lead());
    this.ecg =
        new EcgAnalysis(
            List.of(lead.name()),
            layout.sampling().perSecond(),
            CsvWriter::plain,
            BuiltIn.STANDARD,
            output,
            findings);
    this.chart = new ChartWriter(output, findings.chartFile());
  }

  @Override
  public void add(Moment moment) throws IOException {
    if (last != null) {
      if (!last.person().equals(moment.person())) {
        throw new BadRecording(
            file, "it has the ECGs of several persons", "save one file for each");
      }
      if (moment.micros() != last.micros()) {
        fillGap(moment.micros() - last.micros());
        rowsOfLastTime = 0;
      }
    }
    rowsOfLastTime++;
    last = moment;
    double sample = Double.NaN;
    for (Moment.Value value : moment.values()) {
      Column column = layout.fields().get(value.field());
      if (column.numeric()) {
        value.countIn(findings.channel(column.name(), column.unit().orElse("")));
      }
      sample = value.field() == layout.lead() ? value.number() : sample;
    }
    ecg.add(sample);
    chart.add(samples++ / layout.sampling().perSecond(), sample);
  }

  private void fillGap(long micros) throws IOException {
    if (!layout.sampling().isGap(micros, stepMicros, rowsOfLastTime)) {
      stepMicros = micros;
      return;
    }
    double lacking = Math.rint(layout.sampling().samples(micros)) - rowsOfLastTime;
    if (micros < LEAST_GAP_MICROS || lacking < 1) {
      return;
    }
    ecg.skip((long) lacking);
    chart.add(samples / layout.sampling().perSecond(), Double.NaN);
    samples += (long) lacking;
  }

  @Override
  public void finish() throws IOException {
    Column lead = layout.fields().get(layout.lead());
    chart.finish();
    findings.chart(chart.describe(lead.name(), lead.unit().orElse("")));
    ecg.finish();
  }
}
