package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.util.List;
import java.util.function.DoubleFunction;

/// Writes `variability.csv`, which has the heart rate variability statistics of each time window
/// that contains a beat. An RR interval (the time between two consecutive beats) belongs to the
/// window in which it ends. The statistics, such as SDNN and RMSSD, are defined in
/// `EcgSummary.Variability`. Not thread-safe.
final class VariabilityWindows {
  private static final int DEFAULT_WINDOW_SECONDS = 300;
  private static final String HEADER =
      "seconds,from,beats,early_beats,mean_rate,left_out_share,irregular_share,paced_share,"
          + "nn_intervals,sdnn_ms,rmssd_ms,pnn50,sd1_ms,sd2_ms,lf,hf,lf_hf";

  private final double windowSeconds;
  private final DoubleFunction<String> timeFormatter;
  private final CsvWriter table;
  private Rhythm rhythm = new Rhythm();
  private double fromSeconds;

  VariabilityWindows(Template template, DoubleFunction<String> timeFormatter, Output output)
      throws IOException {
    this.windowSeconds =
        template
            .algorithm()
            .flatMap(Template.Algorithm::windowSeconds)
            .orElse(DEFAULT_WINDOW_SECONDS);
    this.timeFormatter = timeFormatter;
    this.table = output.csv("variability.csv", HEADER.split(",", -1));
  }

  void add(Beat beat) throws IOException {
    if (beat.seconds() >= fromSeconds + windowSeconds) {
      finish();
      fromSeconds = Math.floor(beat.seconds() / windowSeconds) * windowSeconds;
    }
    rhythm.add(beat);
  }

  /// Ends the current window.
  void finish() throws IOException {
    if (rhythm.beats() == 0) {
      return;
    }
    EcgSummary.Variability found = rhythm.variability();
    table
        .number(fromSeconds)
        .text(timeFormatter.apply(fromSeconds))
        .number(rhythm.beats())
        .number(rhythm.earlyBeats())
        .number(round(rhythm.meanRate()))
        .number(round(rhythm.leftOutShare()))
        .number(round(rhythm.share(Beat.Kind.IRREGULAR)))
        .number(round(rhythm.share(Beat.Kind.PACED)))
        .number(found.nnIntervals());
    List.of(
            found.sdnnMillis(),
            found.rmssdMillis(),
            found.pnn50(),
            found.sd1Millis(),
            found.sd2Millis(),
            found.lf(),
            found.hf(),
            found.lfHf())
        .forEach(figure -> table.number(figure.orElse(Double.NaN)));
    table.endRow();
    rhythm = new Rhythm();
  }
}
