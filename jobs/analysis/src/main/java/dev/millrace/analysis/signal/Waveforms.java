package dev.millrace.analysis.signal;

import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.ArterialWave;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Analyses a recording in EDF or WFDB, two file formats for physiological signals, in one pass. It
/// counts and charts each channel's samples, writes `cleaned.csv` and `rejects.csv`, and passes ECG
/// leads and arterial pressure waves to their own analyses. Not thread-safe.
///
/// The reader delivers *frames*, each of which covers a fixed period and can hold several samples
/// per channel. Each frame is split into *rows*, one for each time at which any channel has a
/// sample. Rows are gathered into batches, so that each processing step is a short loop of its own.
final class Waveforms implements SignalReader.Frames {
  private static final int BATCH_ROWS = 512;

  private final Output output;
  private final Findings findings;
  private final FrameRows rows;
  private final FrameRows.Target target = this::row;
  private final double frameSeconds;

  /// A frame that is later than expected by more than this, a quarter of the time between rows,
  /// follows a gap. The readers have already joined frames that are less than half a sample apart.
  private final double minGapSeconds;

  private final int timeDecimals;

  /// Writes `cleaned.csv`, or is null if that file isn't needed.
  private final @Nullable NumberRows cleaned;

  private final CsvWriter rejects;
  private final ChannelProcessor[] processors;

  /// The analyses of the arterial pressure waves, by channel index.
  private final Map<Integer, ArterialWave> pressures = new TreeMap<>();

  /// Whether any channel is configured to discard the whole row when its sample is out of range.
  private final boolean mayRejectRows;

  /// The indexes of the channels that are ECG leads. They all have the same sampling rate.
  private final int[] leads;

  private final double leadHertz;
  private final @Nullable EcgAnalysis ecg;

  /// The number of samples per lead that `ecg` has received, including those skipped as missing.
  private long leadSamples;

  /// The time at which the next frame is due.
  private double nextFrameSeconds;

  /// The time of each row in the current batch, in seconds.
  private final double[] times = new double[BATCH_ROWS];

  /// The current batch, indexed by channel and then by row. A cell is NaN if its value is missing,
  /// and `FrameRows.NO_SAMPLE` if a slower channel has no sample at that row's time.
  private final double[][] cells;

  private int rowsInBatch;

  /// @param roles classifies each channel as an ECG lead, a vital sign or another waveform
  /// @param vitalSigns the statistics of the vital signs, or an empty map if there are none or they
  ///   could not be analysed
  Waveforms(
      SignalReader reader,
      ChannelRoles roles,
      Map<String, Report.Sign> vitalSigns,
      Template template,
      Output output,
      Findings findings)
      throws IOException {
    List<Channel> channels = roles.channels();
    this.output = output;
    this.findings = findings;
    this.rows = new FrameRows(channels, reader.framesPerSecond());
    this.frameSeconds = 1 / reader.framesPerSecond();
    this.minGapSeconds = frameSeconds / rows.rowsPerFrame() / 4;
    this.timeDecimals = rows.timeDecimals();
    this.cleaned = template.writesCleaned() ? beginCleaned(channels, output) : null;
    this.rejects = output.csv("rejects.csv", "line", "reason", "text");
    this.processors = new ChannelProcessor[channels.size()];
    for (int i = 0; i < processors.length; i++) {
      boolean isVitalSign = !vitalSigns.isEmpty() && roles.vitalSignChannels().contains(i);
      processors[i] =
          new ChannelProcessor(
              channels.get(i), isVitalSign, vitalSigns, template, output, findings);
      Channel channel = channels.get(i);
      if (!isVitalSign
          && roles.hertz(i) >= ArterialWave.MIN_HERTZ
          && ArterialWave.isArterialPressure(channel.name(), channel.unit())) {
        pressures.put(
            i,
            new ArterialWave(
                channel.name(), roles.hertz(i), reader.clock()::at, template, output, findings));
      }
    }
    this.mayRejectRows = Arrays.stream(processors).anyMatch(ChannelProcessor::mayReject);
    this.cells = new double[processors.length][BATCH_ROWS];
    this.leads = roles.leads().stream().mapToInt(Integer::intValue).toArray();
    this.leadHertz = leads.length == 0 ? 0 : roles.hertz(leads[0]);
    List<String> names = roles.leads().stream().map(lead -> channels.get(lead).name()).toList();
    this.ecg =
        names.isEmpty()
            ? null
            : new EcgAnalysis(names, leadHertz, reader.clock()::at, template, output, findings);
  }

  private static NumberRows beginCleaned(List<Channel> channels, Output output) throws IOException {
    OutputStream table = output.createStreamed("cleaned.csv");
    CsvWriter header = new CsvWriter(table).text(Signals.TIME);
    channels.forEach(channel -> header.text(channel.heading()));
    header.endRow();
    return new NumberRows(table);
  }

  @Override
  public void frame(double seconds, double[] values) throws IOException {
    if (seconds - nextFrameSeconds > minGapSeconds) {
      gap(seconds);
    }
    rows.split(seconds, values, target);
    nextFrameSeconds = seconds + frameSeconds;
  }

  /// Receives `count` evenly spaced frames that have one sample per channel, so that each frame is
  /// one row. `columns` is indexed by channel and then by frame.
  @Override
  public void frames(double[] seconds, double[][] columns, int count) throws IOException {
    // Take the frames one by one if they must be checked or follow a gap. Otherwise copy in bulk.
    if (mayRejectRows || seconds[0] - nextFrameSeconds > minGapSeconds) {
      SignalReader.Frames.super.frames(seconds, columns, count);
      return;
    }
    for (int done = 0; done < count; ) {
      int length = Math.min(count - done, BATCH_ROWS - rowsInBatch);
      System.arraycopy(seconds, done, times, rowsInBatch, length);
      for (int i = 0; i < cells.length; i++) {
        System.arraycopy(columns[i], done, cells[i], rowsInBatch, length);
      }
      done += length;
      rowsInBatch += length;
      if (rowsInBatch == BATCH_ROWS) {
        endBatch();
      }
    }
    nextFrameSeconds = seconds[count - 1] + frameSeconds;
  }

  /// Records `count` frames that the reader found missing or unusable.
  @Override
  public void reject(long count, String reason, String location) throws IOException {
    rejectRows(count * rows.rowsPerFrame(), reason, location);
  }

  void finish() throws IOException {
    endBatch();
    if (cleaned != null) {
      cleaned.flush();
    }
    for (ChannelProcessor processor : processors) {
      processor.finish(findings);
    }
    for (ArterialWave wave : pressures.values()) {
      wave.finish();
    }
    if (ecg != null) {
      ecg.finish();
    }
  }

  /// Records that there are no frames from `nextFrameSeconds` to `toSeconds`. The ECG analysis
  /// measures time by counting samples, so it is told how many it must skip to reach `toSeconds`.
  private void gap(double toSeconds) throws IOException {
    endBatch();
    for (ChannelProcessor processor : processors) {
      processor.beginGap(nextFrameSeconds);
    }
    skipLeads(Math.max(0, Math.round(toSeconds * leadHertz) - leadSamples));
  }

  private void skipLeads(long samples) {
    if (ecg != null) {
      leadSamples += samples;
      ecg.skip(samples);
    }
  }

  private void row(double seconds, double[] values) throws IOException {
    for (int i = 0; i < processors.length; i++) {
      if (mayRejectRows && processors[i].rejects(values[i])) {
        rejectRow(seconds, values, i);
        return;
      }
      cells[i][rowsInBatch] = values[i];
    }
    times[rowsInBatch] = seconds;
    if (++rowsInBatch == BATCH_ROWS) {
      endBatch();
    }
  }

  /// Discards a row, which leaves a gap in each channel that has a sample in it.
  ///
  /// @param cause the index of the channel whose sample is out of range
  private void rejectRow(double seconds, double[] values, int cause) throws IOException {
    rejectRows(
        /* count= */ 1,
        processors[cause].channel.name() + " is outside its range",
        CsvWriter.plain(values[cause])
            + " at second "
            + CsvWriter.plain(NumberRows.round(seconds, timeDecimals)));
    for (int i = 0; i < processors.length; i++) {
      if (values[i] != FrameRows.NO_SAMPLE) {
        processors[i].beginGap(seconds);
      }
    }
    // If the row had an ECG sample, the ECG analysis must skip it to keep its time correct.
    skipLeads(leads.length > 0 && values[leads[0]] != FrameRows.NO_SAMPLE ? 1 : 0);
  }

  /// Writes one entry for `count` rows to `rejects.csv`. The batch is processed first, so that
  /// `findings.rowsIn()` is up to date and gives the number of the first rejected row.
  private void rejectRows(long count, String reason, String text) throws IOException {
    endBatch();
    rejects.number(findings.rowsIn() + 1).text(reason).text(text).endRow();
    findings.countRejected(count);
  }

  private void endBatch() throws IOException {
    output.checkCancelled();
    findings.countKept(rowsInBatch);
    for (int i = 0; i < processors.length; i++) {
      processors[i].add(times, cells[i], rowsInBatch);
    }
    for (var wave : pressures.entrySet()) {
      for (int row = 0; row < rowsInBatch; row++) {
        wave.getValue().add(times[row], cells[wave.getKey()][row]);
      }
    }
    if (ecg != null) {
      passLeads(ecg);
    }
    if (cleaned != null) {
      write(cleaned);
    }
    rowsInBatch = 0;
  }

  /// Passes the batch's ECG samples to the analysis: in bulk if every lead has a valid sample in
  /// every row, and otherwise row by row, leaving out the rows in which the leads have no sample.
  private void passLeads(EcgAnalysis analysis) throws IOException {
    double[][] columns = new double[leads.length][];
    boolean complete = true;
    for (int i = 0; i < leads.length; i++) {
      columns[i] = cells[leads[i]];
      complete &= processors[leads[i]].lastBatchWasAllValid();
    }
    if (complete) {
      analysis.addAll(columns, rowsInBatch);
      leadSamples += rowsInBatch;
      return;
    }
    double[] samples = new double[leads.length];
    for (int row = 0; row < rowsInBatch; row++) {
      for (int i = 0; i < samples.length; i++) {
        samples[i] = cells[leads[i]][row];
      }
      if (samples[0] != FrameRows.NO_SAMPLE) {
        analysis.add(samples);
        leadSamples++;
      }
    }
  }

  private void write(NumberRows table) throws IOException {
    for (int row = 0; row < rowsInBatch; row++) {
      table.cell(times[row], timeDecimals);
      for (int i = 0; i < processors.length; i++) {
        double cell = cells[i][row];
        table.cell(cell == FrameRows.NO_SAMPLE ? Double.NaN : cell, processors[i].decimals);
      }
      table.endRow();
    }
  }
}
