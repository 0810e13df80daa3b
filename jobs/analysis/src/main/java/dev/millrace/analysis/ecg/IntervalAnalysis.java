package dev.millrace.analysis.ecg;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.template.Template;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleFunction;

/// Analyses a list of RR intervals (the times between heartbeats), such as a chest strap records.
/// It writes the same results as [EcgAnalysis]. Not thread-safe.
public final class IntervalAnalysis {
  private static final double SHORTEST_SECONDS = 0.2;

  /// Values longer than this, and the millisecond values in `DEVICE_STATUS_CODES`, are status codes
  /// from the device rather than real intervals. They do not advance the time.
  private static final double LONGEST_SECONDS = 900;

  private static final Set<Double> DEVICE_STATUS_CODES = Set.of(65_535.0, 99_999.0);

  /// Beats are missing when the stated time is this far ahead of the sum of the intervals.
  private static final double MIN_GAP_SECONDS = 0.3;

  private final RhythmResults results;

  /// The time of the last beat.
  private double lastSeconds;

  /// The time at which the next interval begins, assuming that no beats are missing from the list.
  private double nextStartSeconds;

  private boolean hasFirstBeat;

  /// Whether the next interval can't begin at the last beat, because there is none yet, or because
  /// something is missing in between.
  private boolean seriesInterrupted = true;

  private boolean timesAreWholeSeconds = true;

  /// @param clock formats seconds since the start as a time in the recording
  public IntervalAnalysis(
      String name,
      DoubleFunction<String> clock,
      Template template,
      Output output,
      Findings findings)
      throws IOException {
    this.results = new RhythmResults(List.of(name), 0, clock, template, output, findings);
  }

  /// Adds an interval that begins where the previous one ends. NaN or a physiologically impossible
  /// value breaks the series.
  public void add(double millis) throws IOException {
    double interval = DEVICE_STATUS_CODES.contains(millis) ? Double.NaN : millis / 1000;
    // Reject NaN and values outside the valid range. A positive interval that is merely too short
    // still advances the time, whereas a status code doesn't.
    if (!(interval >= SHORTEST_SECONDS && interval <= LONGEST_SECONDS)) {
      nextStartSeconds += interval > 0 && interval <= LONGEST_SECONDS ? interval : 0;
      seriesInterrupted = true;
      return;
    }
    // An interval needs a beat at both ends. At the start and after a break, add the opening beat,
    // which has no interval of its own. The time before it is reported as a gap, unless it is only
    // a few seconds at the start of the recording.
    if (seriesInterrupted) {
      if (hasFirstBeat || nextStartSeconds > UsableSignalTracker.LONGEST_INTERVAL_SECONDS) {
        results.listener().gap(lastSeconds, nextStartSeconds, "missing");
      }
      results.listener().beat(Qrs.withTimingOnly(nextStartSeconds, Double.NaN));
    }
    nextStartSeconds += interval;
    lastSeconds = nextStartSeconds;
    hasFirstBeat = true;
    seriesInterrupted = false;
    results.listener().beat(Qrs.withTimingOnly(lastSeconds, interval));
    results.flush();
  }

  /// Adds an interval with the time at which it ends. That time may be rounded to whole seconds.
  public void add(double seconds, double millis) throws IOException {
    timesAreWholeSeconds &= seconds == Math.rint(seconds);
    double start = seconds - millis / 1000;
    // While all times have been whole seconds, they may be rounded, so allow one more second.
    boolean beatsAreMissing =
        start - nextStartSeconds > MIN_GAP_SECONDS + (timesAreWholeSeconds ? 1 : 0);
    if (millis > 0 && (beatsAreMissing || !hasFirstBeat)) {
      nextStartSeconds = start;
      seriesInterrupted = true;
    }
    add(millis);
  }

  public void finish() throws IOException {
    results.finish(Math.max(0, nextStartSeconds));
  }
}
