package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;
import static dev.millrace.analysis.ecg.Figures.roundIfFinite;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// Writes the results of an ECG analysis as heartbeats are detected: `beats.csv`,
/// `variability.csv`, the beat and heart rate charts, and the statistics and warnings for the
/// report. Not thread-safe.
///
/// A detected beat passes through `signalTracker`, which keeps track of where the signal is
/// unusable, and then `labeller`, which classifies it. It waits in `labelled` until [#flush] writes
/// it and adds it to the statistics.
final class RhythmResults {
  private final List<String> leads;
  private final double hertz;
  private final DoubleFunction<String> timeFormatter;
  private final Findings findings;
  private final List<Beat> labelled = new ArrayList<>();
  private final BeatLabeller labeller = new BeatLabeller(labelled::add);
  private final UsableSignalTracker signalTracker;
  private final RhythmEvents events;
  private final HeartRate heartRate;
  private final FibrillationEpisodes fibrillation;
  private final Rhythm rhythm = new Rhythm();

  /// For each lead (ECG channel), the number of beats that were detected in it.
  private final long[] beatsOfLead;

  private final CsvWriter table;
  private final VariabilityWindows windows;
  private final ChartWriter beatChart;
  private final ChartWriter rateChart;

  /// The time of the last beat that was written, or NaN before the first.
  private double lastSeconds = Double.NaN;

  /// @param leads the names of the leads that are searched for beats, or a single name for a list
  ///   of RR intervals or beat times
  /// @param hertz the sampling rate, or 0 if the beats do not come from a sampled signal
  /// @param timeFormatter formats a time that is given in seconds since the recording's start
  RhythmResults(
      List<String> leads,
      double hertz,
      DoubleFunction<String> timeFormatter,
      Template template,
      Output output,
      Findings findings)
      throws IOException {
    this.leads = leads;
    this.hertz = hertz;
    this.timeFormatter = timeFormatter;
    this.findings = findings;
    this.events = new RhythmEvents(timeFormatter);
    this.heartRate = new HeartRate(template, timeFormatter);
    this.fibrillation = new FibrillationEpisodes(timeFormatter);
    this.signalTracker = new UsableSignalTracker(labeller::add, events::addPause);
    this.beatsOfLead = new long[leads.size()];
    this.table =
        output.csv(
            "beats.csv", "sample", "label", "seconds", "time", "rr_ms", "nn", "rhythm", "lead");
    this.windows = new VariabilityWindows(template, timeFormatter, output);
    this.beatChart = new ChartWriter(output, findings.chartFile());
    this.rateChart = new ChartWriter(output, findings.chartFile());
  }

  /// Returns the listener that receives the detected beats. The caller must call [#flush]
  /// regularly.
  QrsFinder.Listener listener() {
    return signalTracker;
  }

  /// Writes the beats that have been labelled so far.
  void flush() throws IOException {
    if (!labelled.isEmpty()) {
      for (Beat beat : labelled) {
        write(beat);
      }
      labelled.clear();
    }
  }

  /// @param seconds the length of the recording
  void finish(double seconds) throws IOException {
    signalTracker.advanceTo(seconds);
    signalTracker.endPause();
    labeller.finish();
    flush();
    windows.finish();
    beatChart.finish();
    rateChart.finish();
    findings.addChart(beatChart.describe(EcgAnalysis.BEATS, ""));
    findings.addChart(rateChart.describe(EcgAnalysis.RATE, "bpm"));
    EcgSummary summary = summary(seconds);
    findings.ecg(summary);
    EcgWarnings.of(summary, rhythm.isMostlyRegular())
        .forEach(text -> findings.warn(new Warning(Warning.ECG_FIGURES, text)));
    EcgWarnings.ofDoubtfulWaves(signalTracker.doubtfulWaves(), summary).ifPresent(findings::warn);
  }

  private void write(Beat beat) throws IOException {
    rhythm.add(beat);
    events.add(beat);
    heartRate.add(beat);
    fibrillation.add(beat);
    windows.add(beat);
    beatsOfLead[beat.lead()]++;
    // Write the row of `beats.csv`. `sample` is the beat's sample number, if there are samples.
    // `rr_ms` is the time since the previous beat, and `nn` is 1 if that is a normal-to-normal
    // interval.
    table
        .number(hertz > 0 ? Math.rint(beat.seconds() * hertz) : Double.NaN)
        .text(beat.label().symbol())
        .number(round(beat.seconds()))
        .text(timeFormatter.apply(round(beat.seconds())))
        .number(round(1000 * beat.intervalSeconds()))
        .number(beat.normalInterval() ? 1 : 0)
        .text(beat.rhythm().word())
        .text(leads.get(beat.lead()))
        .endRow();
    beatChart.add(beat.seconds(), beat.label().number());
    // Chart the rate in beats per minute (60 / interval), rounded to one decimal. The interval is
    // unknown after a gap in the signal. A NaN at the previous beat then breaks the chart's line.
    if (!Double.isNaN(beat.intervalSeconds())) {
      rateChart.add(beat.seconds(), Math.rint(600 / beat.intervalSeconds()) / 10);
    } else if (!Double.isNaN(lastSeconds)) {
      rateChart.add(lastSeconds, Double.NaN);
    }
    lastSeconds = beat.seconds();
  }

  private EcgSummary summary(double seconds) throws IOException {
    // Compute each lead's share of the beats. The summary names the lead with the most.
    int best = 0;
    Map<String, Double> shares = new LinkedHashMap<>();
    for (int lead = 0; lead < leads.size(); lead++) {
      best = beatsOfLead[lead] > beatsOfLead[best] ? lead : best;
      shares.put(leads.get(lead), round((double) beatsOfLead[lead] / Math.max(1, rhythm.beats())));
    }
    double usable = seconds - signalTracker.unusableSeconds() - signalTracker.noisySeconds();
    return new EcgSummary(
        leads.get(best),
        round(hertz),
        rhythm.beats(),
        rhythm.normalBeats(),
        rhythm.earlyBeats(),
        roundIfFinite(rhythm.meanRate()),
        /* meanRrMillis= */ roundIfFinite(60_000 / rhythm.meanRate()),
        roundIfFinite(rhythm.intervalMillis().getMin()),
        roundIfFinite(rhythm.intervalMillis().getMax()),
        rhythm.variability(),
        round(signalTracker.unusableSeconds()),
        signalTracker.unusableStretchCount(),
        signalTracker.unusableStretches(),
        Optional.of(
            new EcgSummary.Quality(
                round(seconds),
                rhythm.beats() == 0 || usable <= 0 ? 0 : round(usable / seconds),
                round(rhythm.leftOutShare()),
                round(rhythm.share(Beat.Kind.IRREGULAR)),
                round(rhythm.share(Beat.Kind.PACED)),
                rhythm.fastRuns(),
                shares)),
        Optional.of(events.finish(rhythm.meanRate(), seconds)),
        Optional.of(heartRate.finish(seconds)),
        Optional.of(fibrillation.finish(seconds)),
        signalTracker.oscillation.finish(timeFormatter, seconds));
  }
}
