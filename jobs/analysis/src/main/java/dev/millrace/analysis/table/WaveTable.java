package dev.millrace.analysis.table;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.clock.SampleClock;
import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.layout.Field;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.Observation;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Processes the waveform columns of a table, in which each row is one sample of signals such as
/// ECG leads. It computes their statistics, writes charts for up to 32 of them, and passes the
/// leads to the ECG analysis. Not thread-safe.
///
/// A sample's time in the charts is its number divided by the sampling rate. If the timestamps
/// jump, the samples that are missing in that gap are counted too, so later times stay correct.
final class WaveTable implements Algorithm {
  /// The shortest *step* (difference between consecutive timestamps) that can count as a gap. A
  /// shorter one may be caused by rounded timestamps.
  private static final long MIN_GAP_MICROS = 15_000;

  private static final int MAX_CHARTS = 32;

  private final String file;
  private final SampleClock sampling;
  private final Findings findings;
  private final List<Column> columns;
  private final List<ChannelCounter> counters;
  private final List<ChartWriter> charts;
  private final @Nullable EcgAnalysis ecg;

  /// Maps each field (a column of the table) to its index in `columns`, `counters` and `values`.
  /// Those hold only the waveforms, with the ECG leads first. Any other field maps to -1.
  private final int[] positions;

  /// The current row's value for each waveform, or NaN where it has none.
  private final double[] values;

  /// A copy of the leading elements of `values`, which belong to the ECG leads.
  private final double[] leads;

  private @Nullable Observation last;

  /// The number of samples so far, including the missing ones in gaps.
  private long samples;

  /// How many rows have the latest timestamp. Rounded timestamps can be shared by several rows.
  private long rowsAtLastTimestamp;

  /// The last step between two timestamps that was not a gap.
  private long stepMicros;

  /// Prepares a counter and a chart for each waveform column, and the ECG analysis if there are
  /// leads.
  ///
  /// @param timeFormatter formats seconds since the earliest row as a time for the result files
  WaveTable(
      Layout layout,
      SampleClock sampling,
      DoubleFunction<String> timeFormatter,
      Output output,
      Findings findings)
      throws IOException {
    Fields fields = layout.fields();
    int[] leadFields = fields.indexesWhere(field -> field.use() == Field.Use.LEAD);
    List<Integer> waves =
        IntStream.concat(
                IntStream.of(leadFields),
                IntStream.of(fields.indexesWhere(field -> field.use() == Field.Use.WAVE)))
            .boxed()
            .toList();
    this.file = layout.table().file();
    this.sampling = sampling;
    this.findings = findings;
    this.stepMicros = sampling.stepMicros();
    this.columns = waves.stream().map(fields::column).toList();
    // Create the counters now, so that the report lists the channels in file order.
    fields.all().stream().map(Field::column).filter(Column::numeric).forEach(this::counter);
    this.counters = columns.stream().map(this::counter).toList();
    this.positions = IntStream.range(0, fields.all().size()).map(waves::indexOf).toArray();
    this.values = new double[waves.size()];
    this.leads = new double[leadFields.length];
    this.ecg =
        leads.length == 0
            ? null
            : new EcgAnalysis(
                columns.stream().limit(leads.length).map(Column::name).toList(),
                sampling.perSecond(),
                timeFormatter,
                layout.template(),
                output,
                findings);
    this.charts =
        columns.stream()
            .limit(MAX_CHARTS)
            .map(_ -> new ChartWriter(output, findings.chartFile()))
            .toList();
  }

  private ChannelCounter counter(Column column) {
    return findings.channel(column.name(), column.unit().orElse(""));
  }

  /// Processes one row of the table.
  @Override
  public void add(Observation observation) throws IOException {
    if (last != null) {
      if (!last.person().equals(observation.person())) {
        throw new UnreadableTableException(
            file, "it has the ECGs or waves of several persons", "save one file for each");
      }
      if (observation.micros() != last.micros()) {
        fillGap(observation.micros() - last.micros());
        rowsAtLastTimestamp = 0;
      }
    }
    rowsAtLastTimestamp++;
    last = observation;
    Arrays.fill(values, Double.NaN);
    Cells cells = observation.cells();
    for (int i = 0; i < cells.size(); i++) {
      int position = positions[cells.field(i)];
      if (position >= 0) {
        cells.countIn(i, counters.get(position));
        values[position] = cells.value(i);
      }
    }
    if (ecg != null) {
      System.arraycopy(values, 0, leads, 0, leads.length);
      ecg.add(leads);
    }
    addToCharts();
    samples++;
  }

  private void addToCharts() throws IOException {
    for (int i = 0; i < charts.size(); i++) {
      charts.get(i).add(samples / sampling.perSecond(), values[i]);
    }
  }

  /// Handles the step of `micros` from one timestamp to the next. If it is a gap, the missing
  /// samples are skipped, and a single NaN marks the gap in each chart.
  ///
  /// For example, at 100 samples per second, a step of one second should have 100 samples. If only
  /// one row had the earlier timestamp, 99 are missing.
  private void fillGap(long micros) throws IOException {
    if (!sampling.isGap(micros, stepMicros, rowsAtLastTimestamp)) {
      stepMicros = micros > 0 ? micros : stepMicros;
      return;
    }
    double missingSamples = Math.rint(sampling.samplesIn(micros)) - rowsAtLastTimestamp;
    if (micros < MIN_GAP_MICROS || missingSamples < 1) {
      return;
    }
    if (ecg != null) {
      ecg.skip((long) missingSamples);
    }
    Arrays.fill(values, Double.NaN);
    addToCharts();
    samples += (long) missingSamples;
  }

  @Override
  public void finish() throws IOException {
    for (int i = 0; i < charts.size(); i++) {
      charts.get(i).finish();
      findings.addChart(
          charts.get(i).describe(columns.get(i).name(), columns.get(i).unit().orElse("")));
    }
    if (ecg != null) {
      ecg.finish();
    }
  }
}
