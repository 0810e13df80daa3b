package dev.millrace.analysis.table;

import dev.millrace.analysis.ecg.IntervalAnalysis;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.Algorithm;
import dev.millrace.analysis.vitals.Observation;
import dev.millrace.analysis.vitals.Timeline;
import java.io.IOException;

/// Analyses a table in which each row is one heartbeat, by passing the time between successive rows
/// to `IntervalAnalysis` as RR intervals. Not thread-safe.
final class BeatTimes implements Algorithm {
  private final Timeline timeline;
  private final IntervalAnalysis analysis;
  private double lastSeconds = Double.NaN;

  BeatTimes(Template template, Timeline timeline, Output output, Findings findings)
      throws IOException {
    this.timeline = timeline;
    this.analysis =
        new IntervalAnalysis("beats", timeline::formatSeconds, template, output, findings);
  }

  @Override
  public void add(Observation observation) throws IOException {
    double seconds = timeline.seconds(observation.micros());
    // The interval is in milliseconds. For the first row it is NaN, which means "no interval".
    analysis.add(1000 * (seconds - lastSeconds));
    lastSeconds = seconds;
  }

  @Override
  public void finish() throws IOException {
    analysis.finish();
  }
}
