package dev.millrace.analysis.signal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.analysis.io.EncryptedSpool;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.table.Rows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A recording of slow measurements as a table, so that it is analysed as vital signs in CSV are.
/// Not thread-safe.
final class Trends implements SignalReader.Frames, Rows.Opener {
  private final Output output;
  private final Findings findings;
  private final FrameRows rows;
  private final int timeDecimals;
  private final int[] decimals;
  private final List<String> headings = new ArrayList<>(List.of("Time [s]"));
  private final EncryptedSpool spool;
  private final NumberRows table;

  /// Reads all frames.
  Trends(SignalReader reader, List<String> names, Output output, Findings findings)
      throws IOException {
    List<Channel> channels = reader.channels();
    this.output = output;
    this.findings = findings;
    this.rows = new FrameRows(channels, reader.framesPerSecond());
    this.timeDecimals = rows.timeDecimals();
    this.decimals =
        channels.stream().mapToInt(one -> NumberRows.decimals(one.resolution())).toArray();
    for (int i = 0; i < names.size(); i++) {
      headings.add(Signals.heading(names.get(i), channels.get(i).unit()));
    }
    this.spool = output.scratch();
    this.table = new NumberRows(spool);
    reader.read(this);
    table.flush();
  }

  @Override
  public void frame(double frameSeconds, double[] frame) throws IOException {
    output.check();
    rows.split(
        frameSeconds,
        frame,
        (seconds, values) -> {
          table.cell(seconds, timeDecimals);
          for (int i = 0; i < values.length; i++) {
            table.cell(values[i] == FrameRows.NOT_DUE ? Double.NaN : values[i], decimals[i]);
          }
          table.endRow();
        });
  }

  @Override
  public void reject(long count, String reason, String place) {
    findings.rejected(count * rows.rowsPerFrame());
    findings.warn(count * rows.rowsPerFrame() + " rows were rejected: " + reason + ": " + place);
  }

  @Override
  public Rows open() {
    BufferedReader lines = new BufferedReader(new InputStreamReader(spool.read(), US_ASCII));
    return new Rows() {
      private long number;

      @Override
      public @Nullable Line next() throws IOException {
        if (++number == 1) {
          return new Line(number, headings, String.join(",", headings));
        }
        String text = lines.readLine();
        return text == null ? null : new Line(number, List.of(text.split(",", -1)), text);
      }

      @Override
      public void close() throws IOException {
        lines.close();
      }
    };
  }
}
