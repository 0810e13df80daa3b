package dev.millrace.console.analyses;

import dev.millrace.analysis.ecg.EcgAnalysis;
import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A group of charts on the page of an analysed recording (a file of vital signs or ECG). The
/// charts share a time axis and zoom together.
///
/// @param initialSeconds the time span shown initially, or 0 to show everything
/// @param ecg the summary of the recording's ECG, if any. Only one group has it: the waveform group
///   or, if there are no waveforms, the heart rate group
public record ChartGroup(
    String title, List<Series> series, int initialSeconds, Optional<EcgSummary> ecg) {
  private static final int WAVEFORM_SECONDS = 10;

  /// One chart in a group.
  ///
  /// @param values statistics about the recorded signal (the *channel*), or empty for a series that
  ///   is derived from another
  /// @param sign the vital sign, if the chart shows one
  /// @param beats the chart of detected heartbeats, present only for the ECG lead (signal) in which
  ///   they were detected
  public record Series(
      Report.Chart chart,
      Optional<Report.Channel> values,
      Optional<Report.Sign> sign,
      Optional<Report.Chart> beats) {
    public boolean isOximetry() {
      return sign.flatMap(Report.Sign::oximetry).isPresent();
    }
  }

  /// Returns the non-empty chart groups for one person: vital signs, waveforms and the ECG's heart
  /// rate. The chart of detected beats belongs to no group, but is attached to the series of the
  /// ECG lead.
  ///
  /// @param leadingVitalSigns the vital signs whose charts come first, in this order
  static List<ChartGroup> of(
      Report report, Optional<Report.Person> person, List<String> leadingVitalSigns) {
    Map<String, Report.Sign> signs = person.map(Report.Person::signs).orElse(Map.of());
    String name = person.map(Report.Person::name).orElse("");
    List<Report.Chart> charts =
        report.charts().stream()
            .filter(chart -> chart.person().equals(name) || chart.person().isEmpty())
            .toList();
    Optional<Report.Chart> beats =
        charts.stream().filter(chart -> isBeatChart(report, chart)).findAny();
    List<Series> vitals = new ArrayList<>();
    List<Series> waveforms = new ArrayList<>();
    List<Series> rates = new ArrayList<>();
    for (Report.Chart chart : charts) {
      Optional<Report.Sign> sign = Optional.ofNullable(signs.get(chart.channel()));
      Optional<Report.Channel> values = Optional.ofNullable(report.channels().get(chart.channel()));
      if (report.ecg().filter(ecg -> ecg.lead().equals(chart.channel())).isPresent()) {
        // The ECG lead in which the beats were detected is the first waveform.
        waveforms.addFirst(new Series(chart, values, /* sign= */ Optional.empty(), beats));
      } else if (report.ecg().isPresent() && chart.channel().equals(EcgAnalysis.RATE)) {
        // The heart rate that was computed from the ECG has a group of its own.
        rates.add(new Series(chart, values, sign, /* beats= */ Optional.empty()));
      } else if (sign.isPresent() || (values.isEmpty() && !isBeatChart(report, chart))) {
        // One of the person's vital signs, or a derived series, which has no statistics.
        vitals.add(
            new Series(chart, sign.map(Report.Sign::values), sign, /* beats= */ Optional.empty()));
      } else if (!isBeatChart(report, chart)) {
        // Any other recorded channel is a waveform.
        waveforms.add(new Series(chart, values, sign, /* beats= */ Optional.empty()));
      }
    }
    vitals.sort(
        Comparator.comparingInt(one ->
            leadingVitalSigns.contains(one.chart().channel())
                ? leadingVitalSigns.indexOf(one.chart().channel())
                : leadingVitalSigns.size()));
    String waveformTitle = report.ecg().isPresent() ? "ECG" : "Waveforms";
    return List.of(
            new ChartGroup(
                "Vital signs", vitals, /* initialSeconds= */ 0, /* ecg= */ Optional.empty()),
            new ChartGroup(waveformTitle, waveforms, WAVEFORM_SECONDS, report.ecg()),
            new ChartGroup(
                "Beat-to-beat heart rate",
                rates,
                /* initialSeconds= */ 0,
                waveforms.isEmpty() ? report.ecg() : Optional.empty()))
        .stream()
        .filter(group -> !group.series.isEmpty())
        .toList();
  }

  static boolean isBeatChart(Report report, Report.Chart chart) {
    return report.ecg().isPresent() && chart.channel().equals(EcgAnalysis.BEATS);
  }

  /// Returns the chart of beats, if this group shows an ECG with premature beats.
  public Optional<Report.Chart> earlyBeats(Report report) {
    return ecg.filter(found -> found.earlyBeats() > 0)
        .flatMap(
            _ -> report.charts().stream().filter(chart -> isBeatChart(report, chart)).findAny());
  }

  public double fromSeconds() {
    return chartsWithData().stream().mapToDouble(Report.Chart::fromSeconds).min().orElse(0);
  }

  public double toSeconds() {
    return chartsWithData().stream().mapToDouble(Report.Chart::toSeconds).max().orElse(0);
  }

  /// Returns the time spans, in seconds, that get a zoom button. All are shorter than the
  /// recording. The waveform group (the only one with `initialSeconds > 0`) gets all such spans,
  /// and other groups get the longest three.
  public List<Integer> spans() {
    List<Integer> shorter =
        List.of(1, 10, 60, 600, 3600, 8 * 3600).stream()
            .filter(span -> span < toSeconds() - fromSeconds())
            .toList();
    return initialSeconds > 0
        ? shorter
        : shorter.subList(Math.max(0, shorter.size() - 3), shorter.size());
  }

  /// Returns the charts that have data. The time range of an empty series is meaningless.
  private List<Report.Chart> chartsWithData() {
    return series.stream()
        .filter(one -> one.values.map(values -> values.count() > 0).orElse(true))
        .map(Series::chart)
        .toList();
  }
}
