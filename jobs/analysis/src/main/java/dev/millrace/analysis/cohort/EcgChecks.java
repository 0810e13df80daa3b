package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.EcgSummary.Events;
import dev.millrace.analysis.report.EcgSummary.Stretch;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Report.Point;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.tables.CsvWriter;
import java.util.Optional;

/// Checks the summary of an ECG, or of a list of RR intervals (the times between heartbeats),
/// against thresholds. The results go to `ReviewAssessor`, which decides whether the recording
/// needs review.
///
/// A *finding* is something abnormal, such as a pause or a fast run of beats. It is mild, moderate
/// or severe, and its weight ranks it among findings of the same severity, highest first. A *data
/// problem*, such as noise, prevents the conclusion that all is normal. Data problems are ranked by
/// their `share`, which is nominally the affected fraction of the data: 1 ranks first, and 0 last.
///
/// `docs/design/analysis.md` gives the source of each threshold.
final class EcgChecks {
  /// `LOW_RATE` to `HIGH_RATE` is the normal range of the mean heart rate, unless the report has
  /// its own limits.
  private static final double LOW_RATE = 50;

  private static final double HIGH_RATE = 100;

  /// A mean heart rate below this, or above `RED_HIGH_RATE`, is a severe finding. All rates are in
  /// beats per minute.
  private static final double RED_LOW_RATE = 41;

  private static final double RED_HIGH_RATE = 130;

  /// A rate below this, or above `HIGHEST_RATE`, is a moderate finding if it lasts ten seconds, and
  /// a severe one if it lasts a minute. Only `judgeRateExtremes` uses these two limits.
  private static final double LOWEST_RATE = 30;

  private static final double HIGHEST_RATE = 180;
  private static final double SEVERE_PAUSE_SECONDS = 6;
  private static final double SUSTAINED_SECONDS = 30;
  private static final double NOTABLE_EARLY_BEAT_SHARE = 0.05;

  /// Irregular or paced beats are reported once they reach this fraction of all beats.
  private static final double NOTABLE_SHARE = 0.03;

  /// This threshold has two uses. If a larger fraction of the RR intervals begin or end at an
  /// abnormal beat, that is a data problem. If a larger fraction of the beats are irregular, that
  /// is a moderate finding, even in a recording that wasn't made on a hospital ward.
  private static final double MAX_EXCLUDED_SHARE = 0.2;

  /// If the fraction of normal beats is below this, the beats classified as ventricular (V) may be
  /// the patient's usual ones, as with a bundle branch block.
  private static final double MIN_NORMAL_BEAT_SHARE = 0.05;

  /// The minimum usable duration, chosen to accept a standard ten-second resting ECG.
  private static final double MIN_SECONDS = 9;

  private final ReviewAssessor assessor;

  EcgChecks(ReviewAssessor assessor) {
    this.assessor = assessor;
  }

  void assess(EcgSummary ecg) {
    // `ecg.rate()` describes the per-second heart rate as a vital sign. Its `Burden` holds the
    // limits that applied, and the time spent beyond them.
    Optional<Report.Burden> limits = ecg.rate().flatMap(Report.Sign::burden);
    double low = limits.flatMap(Report.Burden::low).orElse(LOW_RATE);
    double high = limits.flatMap(Report.Burden::high).orElse(HIGH_RATE);
    ecg.rate().ifPresent(this::judgeRate);
    ecg.meanRate()
        .filter(rate -> rate < low || rate > high)
        .ifPresent(rate ->
            addFinding(
                /* severe= */ rate < RED_LOW_RATE || rate > RED_HIGH_RATE,
                /* weight= */ 0.5,
                "Mean heart rate of " + Math.round(rate) + " a minute",
                Optional.empty()));
    double early = (double) ecg.earlyBeats() / (double) ecg.beats();
    if (early >= NOTABLE_EARLY_BEAT_SHARE) {
      // In the text, `V` stands for ventricular beats and `S` for supraventricular ones.
      String kinds =
          ecg.events()
              .map(all ->
                  " (" + all.ventricularBeats() + " V, " + all.supraventricularBeats() + " S)")
              .orElse("");
      addFinding(
          /* severe= */ false,
          /* weight= */ early,
          FindingFormatter.percent(early) + " of the beats are early" + kinds,
          Optional.empty());
    }
    ecg.events()
        .ifPresent(events -> {
          if (ecg.beats() > 0) {
            judgePauses(events, ecg);
          }
          if (ecg.rate().isEmpty()) {
            judgeRateExtremes(events);
          }
          judgeRuns(
              events, (double) ecg.normalBeats() < MIN_NORMAL_BEAT_SHARE * (double) ecg.beats());
        });
    ecg.quality().ifPresent(quality -> assess(ecg, quality));
  }

  /// Checks the per-second heart rate against its limits, like any other vital sign. A long gap in
  /// it is a data problem.
  private void judgeRate(Report.Sign rate) {
    new LimitChecks(assessor, Summaries.ECG, "Heart rate", rate).assess();
    rate.lapses()
        .flatMap(Report.Lapses::gap)
        .ifPresent(gap ->
            assessor.addDataProblem(
                /* share= */ 0,
                "the ECG has no usable beats " + assessor.formatter.describePeriod(gap)));
  }

  /// Returns the weight of a pause, which ranks it among the findings of the same severity. The
  /// longer the heart does not pump, the higher the weight. A short pause weighs just over 0.6. A
  /// severe one weighs more than 1, which is the most that other kinds of finding weigh, and
  /// approaches the maximum as it gets longer.
  private static double weightOfPause(double seconds) {
    return seconds < SEVERE_PAUSE_SECONDS
        ? 0.6 + seconds / 100
        : 1 + (ReviewAssessor.MAX_WEIGHT - 1) * seconds / (seconds + 60);
  }

  /// Reports the longest pause. If a period without a usable signal (see `ecg.noSignal()`) begins
  /// during the pause, the text adds that the cause may be technical.
  private void judgePauses(Events events, EcgSummary ecg) {
    if (events.pauses() <= 0 || events.longestPause().isEmpty()) {
      return;
    }
    // `pause.seconds()` is the time at which the pause starts, and `pause.value()` is its length.
    var pause = events.longestPause().get();
    String cause =
        ecg.noSignal().stream()
            .filter(one ->
                one.fromSeconds() >= pause.seconds()
                    && one.fromSeconds() < pause.seconds() + pause.value())
            .findFirst()
            .map(one ->
                one.reason().equals("flat")
                    ? ", which may be a loose lead"
                    : ", which may be noise")
            .orElse("");
    // Whether the pause lasts until the end of the recording. Only an ECG waveform can show that,
    // and a list of RR intervals (with a sampling rate of 0) can't.
    boolean untilEnd =
        ecg.quality()
            .filter(all ->
                pause.seconds() + pause.value() >= all.seconds() - 0.01
                    && ecg.samplesPerSecond() > 0)
            .isPresent();
    String longest =
        FindingFormatter.duration(pause.value()) + " " + assessor.formatter.at(pause) + cause;
    addFinding(
        pause.value() >= SEVERE_PAUSE_SECONDS,
        weightOfPause(pause.value()),
        events.pauses() == 1
            ? (untilEnd ? "No beat until the end of the recording: " : "No beat for ") + longest
            : events.pauses() + " pauses of 3 s or more; longest " + longest,
        Optional.of(pause));
  }

  /// Judges the heart rate from its extremes alone. This is the fallback for reports from release
  /// 0.4.0, which lack the per-second heart rate (`EcgSummary.rate` is empty).
  ///
  /// A whole minute below 41 or above 130 is a finding, which is severe if it is below 30 or above
  /// 180. If there is no such minute, ten seconds below 30 or above 180 are a moderate finding.
  private void judgeRateExtremes(Events events) {
    Optional<Point> low = events.lowestMinute().filter(rate -> rate.value() < RED_LOW_RATE);
    low.or(() -> events.lowestRate().filter(rate -> rate.value() < LOWEST_RATE))
        .ifPresent(
            rate -> addRateFinding(low.isPresent() && rate.value() < LOWEST_RATE, "down", rate));
    Optional<Point> high = events.highestMinute().filter(rate -> rate.value() > RED_HIGH_RATE);
    high.or(() -> events.highestRate().filter(rate -> rate.value() > HIGHEST_RATE))
        .ifPresent(
            rate -> addRateFinding(high.isPresent() && rate.value() > HIGHEST_RATE, "up", rate));
  }

  private void addRateFinding(boolean severe, String direction, Point rate) {
    addFinding(
        severe,
        /* weight= */ 0.4,
        "Heart rate %s to %s a minute %s"
            .formatted(direction, Math.round(rate.value()), assessor.formatter.at(rate)),
        Optional.of(rate));
  }

  /// Reports the longest run of ventricular beats, and the longest run of fast beats unless that is
  /// the same run. A fast run is mild, unless it is sustained or was recorded on a hospital ward.
  ///
  /// @param lacksNormalBeats whether normal beats are rarer than `MIN_NORMAL_BEAT_SHARE`
  private void judgeRuns(Events events, boolean lacksNormalBeats) {
    Optional<EcgSummary.Run> ventricular = events.longestVentricularRun();
    ventricular.ifPresent(run ->
        addRunFinding(
            run.seconds() >= SUSTAINED_SECONDS && run.rate().value() > HIGH_RATE
                ? Severity.SEVERE
                : Severity.MODERATE,
            /* weight= */ 0.7,
            "V",
            run,
            lacksNormalBeats
                ? "; with hardly any normal beats to compare, a bundle branch block is possible"
                : ""));
    events
        .longestRun()
        .filter(run -> !ventricular.equals(Optional.of(run)))
        .ifPresent(run ->
            addRunFinding(
                run.isSustained() || assessor.setting == Template.Setting.WARD
                    ? Severity.MODERATE
                    : Severity.MILD,
                /* weight= */ 0.45,
                "fast",
                run,
                /* caveat= */ ""));
  }

  private void addRunFinding(
      Severity severity, double weight, String kind, EcgSummary.Run run, String caveat) {
    assessor.addFinding(
        severity,
        weight,
        Summaries.ECG,
        "Run of %s %s beats at %s a minute %s%s"
            .formatted(
                run.beats(),
                kind,
                Math.round(run.rate().value()),
                assessor.formatter.at(run.rate()),
                caveat),
        Optional.of(run.rate()));
  }

  /// Reports atrial fibrillation if an episode was found, and otherwise an irregular rhythm.
  /// Outside a ward, a small share of irregular beats is only a mild finding, because deep
  /// breathing or movement may have caused it.
  ///
  /// A sampling rate of 0 means that the input was a list of RR intervals, with no ECG waveform.
  private void judgeIrregularity(EcgSummary ecg, EcgSummary.Quality quality) {
    double share = quality.irregularShare();
    var fibrillation = ecg.atrialFibrillation().filter(found -> found.episodes() > 0).orElse(null);
    // The result is inconclusive if too much of the rhythm was irregular, but too slow for the
    // fibrillation detector to judge.
    boolean conclusive =
        ecg.atrialFibrillation().map(EcgSummary.AtrialFibrillation::conclusive).orElse(true);
    if (fibrillation != null) {
      Report.Stretch longest = fibrillation.longest().getFirst();
      // The text gives the longest episode, the number of episodes, and the `burden`: the fraction
      // of the time spent in fibrillation.
      addFinding(
          /* severe= */ false,
          /* weight= */ 0.7 + 0.3 * fibrillation.burden(),
          "Irregular rhythm like atrial fibrillation %s; %s%s %% of the time%s"
              .formatted(
                  assessor.formatter.describePeriod(
                      new Report.Stretch(longest.from(), longest.seconds(), /* untilEnd= */ false)),
                  fibrillation.episodes() > 1 ? fibrillation.episodes() + " episodes, " : "",
                  (conclusive ? "" : "at least ")
                      + FindingFormatter.number(100 * fibrillation.burden()),
                  ecg.samplesPerSecond() == 0
                          && (double) ecg.earlyBeats()
                              >= NOTABLE_EARLY_BEAT_SHARE * (double) ecg.beats()
                      ? "; without an ECG, frequent premature beats can look the same"
                      : ""),
          Optional.of(longest.from()));
    } else if (share >= NOTABLE_SHARE || share * quality.seconds() >= SUSTAINED_SECONDS) {
      assessor.addFinding(
          assessor.setting == Template.Setting.WARD || share > MAX_EXCLUDED_SHARE
              ? Severity.MODERATE
              : Severity.MILD,
          share,
          Summaries.ECG,
          "Irregular rhythm in "
              + FindingFormatter.number(100 * share)
              + " % of the beats"
              + (conclusive ? "" : "; atrial fibrillation can't be ruled out at this slow rate"),
          Optional.empty());
    }
  }

  /// Reports an irregular rhythm, periods without beats, and problems with the signal's quality.
  /// Only if enough of the ECG is usable does the assessor list it among the things checked.
  private void assess(EcgSummary ecg, EcgSummary.Quality quality) {
    judgeIrregularity(ecg, quality);
    // Report the longest episode that may be ventricular fibrillation. If the summary lacks one,
    // use the first oscillation (a fast, sine-like wave) among the unusable periods in `noSignal`.
    // Despite its name, `longestOscillation` can also be a long chaotic stretch with no such wave,
    // which gets a more cautious text.
    ecg.longestOscillation()
        .map(one -> new Stretch(one.from().seconds(), one.from().seconds() + one.seconds(), ""))
        .or(() ->
            ecg.noSignal().stream().filter(one -> one.reason().equals("oscillation")).findFirst())
        .ifPresent(one ->
            addNoBeatsFinding(
                one,
                overlapsOscillation(ecg, one)
                    ? "Fast, even waves without separate beats"
                    : "Noise or fibrillation without ordinary beats"));
    if (ecg.beats() == 0) {
      assessor.addDataProblem(/* share= */ 1, "no beats were found in the ECG");
      return;
    }
    // Look for an unusable period that reaches the last second of the recording. One without beats
    // normally counts as a pause, and has been reported already. The exception is a report from
    // release 0.4.0, which is recognized by its empty `rate`.
    for (Stretch last : ecg.noSignal()) {
      if (last.toSeconds() >= quality.seconds() - 1
          && last.reason().equals("no beats")
          && ecg.rate().isEmpty()) {
        addNoBeatsFinding(last, "No beat until the end of the recording");
      } else if (last.toSeconds() >= quality.seconds() - 1 && last.reason().equals("flat")) {
        assessor.addDataProblem(
            /* share= */ 0,
            "the ECG ends in a flat line of "
                + FindingFormatter.duration(last.toSeconds() - last.fromSeconds()));
      }
    }

    if (quality.pacedShare() >= NOTABLE_SHARE) {
      assessor.addDataProblem(
          quality.pacedShare(),
          "the rhythm seems to be paced in %s of the beats"
              .formatted(FindingFormatter.percent(quality.pacedShare())));
    }
    if (quality.leftOutShare() > MAX_EXCLUDED_SHARE) {
      assessor.addDataProblem(
          /* share= */ 0,
          FindingFormatter.percent(quality.leftOutShare())
              + " of the intervals are not between normal beats");
    }
    if (quality.usableShare() < ReviewAssessor.MIN_COVERAGE) {
      assessor.addDataProblem(
          1 - quality.usableShare(),
          "only " + FindingFormatter.percent(quality.usableShare()) + " of the ECG is usable");
    } else if (quality.usableShare() * quality.seconds() < MIN_SECONDS) {
      assessor.addDataProblem(
          /* share= */ 0, "the ECG has only " + FindingFormatter.duration(quality.seconds()));
    } else {
      assessor.markChecked(
          ecg.samplesPerSecond() > 0
              ? "ECG (rate and rhythm only)"
              : "heartbeats (rate and rhythm only)",
          quality.usableShare());
    }
  }

  private static boolean overlapsOscillation(EcgSummary ecg, Stretch stretch) {
    return ecg.noSignal().stream()
        .anyMatch(part ->
            part.reason().equals("oscillation")
                && part.toSeconds() > stretch.fromSeconds()
                && part.fromSeconds() < stretch.toSeconds());
  }

  private void addNoBeatsFinding(Stretch stretch, String what) {
    double seconds = stretch.toSeconds() - stretch.fromSeconds();
    // As for a pause, the point's value is the period's length, and its time is the period's start.
    var start = new Point(seconds, stretch.fromSeconds(), CsvWriter.plain(stretch.fromSeconds()));
    addFinding(
        seconds >= SEVERE_PAUSE_SECONDS,
        weightOfPause(seconds),
        what + ": " + FindingFormatter.duration(seconds) + " " + assessor.formatter.at(start),
        Optional.of(start));
  }

  private void addFinding(boolean severe, double weight, String text, Optional<Point> position) {
    assessor.addFinding(
        severe ? Severity.SEVERE : Severity.MODERATE, weight, Summaries.ECG, text, position);
  }
}
