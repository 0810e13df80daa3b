package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.Report;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.Optional;

/// Compares one vital sign with its lower and upper limits, and reports a finding for each limit
/// that was crossed. The sign may be a table column or be derived from a waveform. An *episode* is
/// one period beyond a limit, and the sign's `Report.Burden` holds the limits and the total time
/// beyond them.
///
/// @param assessor collects the findings and data problems, and decides whether the recording needs
///   review
/// @param chart the name of the sign whose chart shows the finding
/// @param name the sign's name as it appears in the finding's text
record LimitChecks(ReviewAssessor assessor, String chart, String name, Report.Sign vitalSign) {

  /// Checks the lower limit and then the upper one.
  ///
  /// The last value before a gap, or before the end of the recording, may be far beyond a limit
  /// (`cutOff`). If the sign has no moderate or severe episode, that value is reported as a data
  /// problem, which prevents the conclusion that all is normal.
  void assess() {
    assess(true);
    assess(false);
    if (vitalSign.worstEpisodes().stream()
        .allMatch(episode -> episode.severity() == Severity.MILD)) {
      vitalSign
          .lapses()
          .flatMap(Report.Lapses::cutOff)
          .ifPresent(last ->
              assessor.addDataProblem(
                  0,
                  "%s is %s %s, and its values break off there"
                      .formatted(
                          name,
                          FindingFormatter.number(last.value()),
                          assessor.formatter.at(last))));
    }
  }

  /// Reports at most one finding, for the lower limit if `low` is true and otherwise for the upper
  /// one. Its text describes either the worst episode, or all values beyond the limit together.
  private void assess(boolean low) {
    long valuesBeyondLimit = low ? vitalSign.below() : vitalSign.above();
    Optional<Report.Episode> worst =
        vitalSign.worstEpisodes().stream().filter(episode -> episode.low() == low).findFirst();
    if (valuesBeyondLimit == 0 && worst.isEmpty()) {
      return;
    }
    Optional<Report.Burden> burden = vitalSign.burden();
    double seconds = vitalSign.secondsBeyond(low);
    double share = vitalSign.shareBeyond(low);
    Severity episodeSeverity = worst.map(Report.Episode::severity).orElse(Severity.MILD);
    Severity severity =
        vitalSign.mildEpisodesAddUpToModerate(low) ? Severity.MODERATE : episodeSeverity;
    Optional<Double> limit = burden.flatMap(low ? Report.Burden::low : Report.Burden::high);
    // Describe the worst episode if it is more than mild and has a known duration. Also do so if it
    // crossed a different level than the sign's limit, such as a resting heart rate, because the
    // totals refer only to the limit. The total time is added if it is over 10% longer.
    if (worst.isPresent()
        && (!limit.equals(worst.map(Report.Episode::limit))
            || (episodeSeverity != Severity.MILD && seconds > 0))) {
      assessor.addFinding(
          severity,
          share,
          chart,
          assessor.formatter.episode(name, worst.get())
              + (seconds > 1.1 * worst.get().seconds()
                  ? " (" + FindingFormatter.duration(seconds) + " in all)"
                  : ""),
          worst.map(Report.Episode::worst));
      return;
    }
    Optional<Report.Point> extreme =
        (low ? vitalSign.lowest() : vitalSign.highest()).or(() -> worst.map(Report.Episode::worst));
    // `seconds` is 0 for isolated measurements, which have no duration, so they are counted.
    String extent =
        seconds == 0
            ? " in %s of %s readings".formatted(valuesBeyondLimit, vitalSign.values().count())
            : worst.filter(one -> seconds > 1.1 * one.seconds()).isPresent() ? " in all" : "";
    String text =
        limit
            .map(known -> FindingFormatter.describeLimitCrossing(name, low, known, seconds))
            .orElse(name + (low ? " under" : " over") + " its limit");
    assessor.addFinding(
        severity,
        share,
        chart,
        text
            + extent
            + extreme.map(point -> assessor.formatter.describeExtreme(low, point)).orElse(""),
        extreme);
  }
}
