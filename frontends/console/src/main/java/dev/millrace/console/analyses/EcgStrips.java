package dev.millrace.console.analyses;

import dev.millrace.analysis.chart.ChartReader;
import dev.millrace.analysis.chart.ChartView;
import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.cohort.Summaries;
import dev.millrace.analysis.ecg.BeatLabel;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.CohortOperations;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Chooses the ECG strips (excerpts of a few seconds) to show with a report. As in the report of a
/// Holter monitor (a long-term ECG), they show notable events such as the longest pause and the
/// lowest and highest heart rates. Not thread-safe.
final class EcgStrips {
  /// The title of the strip that shows the worst finding.
  static final String FINDING_TITLE = "ECG at the time of the finding";

  /// The shortest pause between two beats that gets its own strip.
  private static final double MIN_PAUSE_SECONDS = 2;

  /// The number of samples to read with one call of `ChartReader.view`. A view has a limited number
  /// of columns, and merges samples that exceed it. To keep the waveform's detail, a strip with
  /// more samples is therefore read in several views, up to `MAX_VIEWS`.
  private static final int VIEW_SAMPLES = 700;

  private static final int MAX_VIEWS = 10;

  private final List<EcgStrip> strips = new ArrayList<>();

  /// Describes the chart of the ECG channel (lead) that was analysed.
  private final Report.Chart lead;

  /// Reads that lead's waveform.
  private final ChartReader samples;

  /// Reads the chart of heartbeats, in which each value is the number of a beat's `BeatLabel`.
  private final ChartReader beats;

  private final int viewsPerStrip;

  private EcgStrips(
      Report.Chart lead, ChartReader samples, ChartReader beats, double samplesPerSecond) {
    this.lead = lead;
    this.samples = samples;
    this.beats = beats;
    this.viewsPerStrip =
        Math.clamp(
            (long) Math.ceil(EcgStrip.SECONDS * samplesPerSecond / VIEW_SAMPLES), 1, MAX_VIEWS);
  }

  /// Returns the strips for a report. The list is empty if there is no waveform, or if a chart file
  /// is deleted or damaged. That error isn't raised here, because the page's charts show it.
  static List<EcgStrip> of(
      Millrace millrace, ResultFolder folder, Report report, Assessment assessment) {
    Optional<EcgSummary> ecg = report.ecg();
    Optional<EcgSummary.Events> events = ecg.flatMap(EcgSummary::events);
    Optional<Report.Chart> lead =
        ecg.flatMap(it ->
            report.charts().stream()
                .filter(chart -> chart.channel().equals(it.lead()))
                .findFirst());
    Optional<Report.Chart> beats =
        report.charts().stream().filter(chart -> ChartGroup.isBeatChart(report, chart)).findFirst();
    if (events.isEmpty()
        || lead.isEmpty()
        || ecg.orElseThrow().samplesPerSecond() == 0
        || beats.isEmpty()) {
      return List.of();
    }
    try {
      return new EcgStrips(
              lead.get(),
              new ChartReader(folder.source(millrace, lead.get().file())),
              new ChartReader(folder.source(millrace, beats.get().file())),
              ecg.orElseThrow().samplesPerSecond())
          .choose(events.get(), assessment);
    } catch (MillraceException e) {
      if (e.code().kind() == ErrorCode.Kind.RETRYABLE) {
        throw e;
      }
      return List.of();
    }
  }

  /// Adds a strip for each kind of notable event that the ECG has, and returns them. An event that
  /// lasts, such as a pause or a run, begins 1.5 seconds into its strip. A single beat or a rate is
  /// centred. A premature beat is labelled V (ventricular) if it has an unusual shape, and S
  /// (supraventricular) otherwise.
  private List<EcgStrip> choose(EcgSummary.Events events, Assessment assessment) {
    // Findings are ordered worst first.
    assessment.findings().stream()
        .findFirst()
        .filter(worst -> worst.sign().equals(Summaries.ECG) && worst.severity() != Severity.MILD)
        .flatMap(CohortOperations.Finding::seconds)
        .ifPresent(seconds -> add(FINDING_TITLE, seconds, /* before= */ 1.5));
    events
        .longestPause()
        .filter(pause -> pause.value() >= MIN_PAUSE_SECONDS)
        .ifPresent(pause ->
            add(
                "Longest pause, " + FindingFormatter.duration(pause.value()),
                pause.seconds(),
                /* before= */ 1.5));
    // `run.rate()` is a run's mean rate, and `run.rate().seconds()` is the time when it starts.
    events
        .longestVentricularRun()
        .ifPresent(run ->
            add("Longest run of V beats, " + run.beats() + " beats", run.rate().seconds(), 1.5));
    events
        .longestRun()
        .filter(run -> !events.longestVentricularRun().equals(Optional.of(run)))
        .ifPresent(
            run -> add("Longest fast run, " + run.beats() + " beats", run.rate().seconds(), 1.5));
    addFirstBeatOfKind(BeatLabel.EARLY_OTHER_SHAPE, events.ventricularBeats());
    addFirstBeatOfKind(BeatLabel.EARLY, events.supraventricularBeats());
    events.lowestRate().ifPresent(rate -> addRate("Lowest", rate));
    events
        .highestRate()
        .filter(rate -> !events.lowestRate().equals(Optional.of(rate)))
        .ifPresent(rate -> addRate("Highest", rate));
    return strips;
  }

  /// Adds a strip for the first beat with this label, if there is one.
  ///
  /// @param count the number of such beats in the recording
  private void addFirstBeatOfKind(BeatLabel label, long count) {
    if (count > 0) {
      beats
          .nextMatchingTime(lead.fromSeconds() - 1, value -> value == label.number())
          .ifPresent(
              seconds -> add("First " + label.symbol() + " beat", seconds, EcgStrip.SECONDS / 2.0));
    }
  }

  private void addRate(String which, Report.Point rate) {
    add(
        which + " rate, " + Math.round(rate.value()) + " bpm",
        rate.seconds(),
        EcgStrip.SECONDS / 2.0);
  }

  /// Adds a strip for the event at `seconds`, unless the strip for the worst finding already shows
  /// that event.
  ///
  /// @param before how many seconds the strip shows before the event
  private void add(String title, double seconds, double before) {
    if (strips.stream()
        .anyMatch(shown -> shown.title().equals(FINDING_TITLE) && shown.seconds() == seconds)) {
      return;
    }
    // Shift the strip if it would extend beyond the start or the end of the recording.
    double from =
        Math.max(
            lead.fromSeconds(), Math.min(seconds - before, lead.toSeconds() - EcgStrip.SECONDS));
    double step = (double) EcgStrip.SECONDS / viewsPerStrip;
    List<ChartView.Column> trace = new ArrayList<>();
    for (int i = 0; i < viewsPerStrip; i++) {
      trace.addAll(within(samples, from + i * step, step));
    }
    strips.add(
        EcgStrip.of(
            title, seconds, from, trace, within(beats, from, EcgStrip.SECONDS), lead.unit()));
  }

  private static List<ChartView.Column> within(ChartReader chart, double from, double seconds) {
    return chart.view(from, from + seconds, ChartView.MAX_COLUMNS).columns().stream()
        .filter(column -> column.seconds() >= from && column.seconds() < from + seconds)
        .toList();
  }
}
