package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Report.Burden;
import dev.millrace.client.operation.CohortOperations.PersonSummary;
import dev.millrace.client.operation.CohortOperations.RecordingSummary;
import dev.millrace.client.operation.CohortOperations.SignSummary;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reduces the full analysis report of one recording to the summary shown in a table of many
/// recordings. For each person, the summary has the recorded period, the statistics ("figures") of
/// each vital sign, and an assessment of whether the recording needs review.
///
/// The ECG and the NEWS2 early warning score are listed like vital signs, under the names [#ECG]
/// and [#NEWS2].
public final class Summaries {
  public static final String ECG = "ECG";
  public static final String NEWS2 = "NEWS2";

  private Summaries() {}

  public static RecordingSummary of(Report report) {
    return of(report, /* scriptChanged= */ false);
  }

  /// Summarizes a report.
  ///
  /// @param scriptChanged whether the lab's analysis script, or its software environment, has been
  ///   replaced or deleted since the report was written
  public static RecordingSummary of(Report report, boolean scriptChanged) {
    List<PersonSummary> persons =
        report.persons().isEmpty()
            ? List.of(of(report, Optional.empty(), scriptChanged))
            : report.persons().stream()
                .map(person -> of(report, Optional.of(person), scriptChanged))
                .toList();
    return new RecordingSummary(
        report.file(),
        report.failure(),
        report.rowsIn(),
        report.kept(),
        report.warnings(),
        persons);
  }

  /// Summarizes one person or, if `person` is empty, a recording that has only waveforms.
  private static PersonSummary of(
      Report report, Optional<Report.Person> person, boolean scriptChanged) {
    // If the report gives no duration for the person, take the period from the charts instead.
    DoubleSummaryStatistics chartTimes = new DoubleSummaryStatistics();
    if (person.flatMap(Report.Person::seconds).isEmpty()) {
      String name = person.map(Report.Person::name).orElse("");
      for (Report.Chart chart : report.charts()) {
        if (chart.person().equals(name)) {
          chartTimes.accept(chart.fromSeconds());
          chartTimes.accept(chart.toSeconds());
        }
      }
    }
    // Present only if the charts supply the period. Otherwise, the start, end and duration below
    // fall back to the person's own.
    var period = Optional.of(chartTimes).filter(times -> times.getCount() > 0);
    RecordingClock clock = RecordingClock.of(report.start());
    ReviewAssessor assessor = ReviewAssessor.of(report, person, scriptChanged);
    return new PersonSummary(
        person.map(Report.Person::name).orElse(""),
        period
            .map(times -> clock.at(times.getMin()))
            .or(() -> person.flatMap(Report.Person::from).map(clock::formatIfSeconds)),
        period
            .map(times -> clock.at(times.getMax()))
            .or(() -> person.flatMap(Report.Person::to).map(clock::formatIfSeconds)),
        period
            .map(times -> round(times.getMax() - times.getMin()))
            .or(() -> person.flatMap(Report.Person::seconds)),
        coverage(report, person),
        assessor.priority(),
        assessor.reasons(),
        signs(report, person),
        Optional.of(assessor.assessment()));
  }

  /// Returns the summary of a recording whose job failed without writing a report.
  public static RecordingSummary failed(String file, String failure) {
    return of(
        new Findings()
            .report(file, /* template= */ "", Optional.of(failure), /* questions= */ List.of()));
  }

  /// Whether an entry is evaluated by the *checks*, which decide if a recording needs review. They
  /// evaluate vital signs with limits, the ECG and NEWS2. The entry's type shows in its statistics:
  /// only the ECG has `beats`, and only NEWS2 has `highest`.
  public static boolean isEvaluatedByChecks(SignSummary sign) {
    return Stream.of("low_limit", "high_limit", "beats", "highest")
        .anyMatch(sign.figures()::containsKey);
  }

  /// Whether a report lacks statistics that the current checks need, because an earlier release
  /// wrote it.
  public static boolean isOutdated(Report report) {
    return report.checks().orElse(0) < Report.CHECKS_VERSION;
  }

  /// The fraction of a person's recording time in which a vital sign has no gap. Without a duration
  /// or without any values, it is the fraction of the values that are neither missing nor dropped.
  static double coverage(Report.Person person, Report.Sign sign) {
    return person
        .seconds()
        .filter(seconds -> seconds > 0 && sign.values().count() > 0)
        .map(seconds -> Math.max(0, 1 - sign.gapSeconds() / seconds))
        .orElseGet(() -> keptShare(sign.values()));
  }

  /// Returns the mean coverage of the ECG and of the vital signs that have values. A recording with
  /// neither an ECG nor a person uses the mean over all channels. Empty if the analysis failed.
  private static Optional<Double> coverage(Report report, Optional<Report.Person> person) {
    DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
    report.ecg().flatMap(EcgSummary::quality).ifPresent(ecg -> shares.accept(ecg.usableShare()));
    person.ifPresent(one ->
        one.signs().values().stream()
            .filter(sign -> sign.values().count() > 0)
            .forEach(sign -> shares.accept(coverage(one, sign))));
    if (shares.getCount() == 0 && person.isEmpty()) {
      report.channels().values().forEach(values -> shares.accept(keptShare(values)));
    }
    return report.failure().isPresent()
        ? Optional.empty()
        : Optional.of(round(shares.getAverage()));
  }

  private static double keptShare(Report.Channel values) {
    return (double) values.count()
        / Math.max(1, values.count() + values.missing() + values.dropped());
  }

  private static List<SignSummary> signs(Report report, Optional<Report.Person> person) {
    List<SignSummary> signs = new ArrayList<>();
    person.ifPresent(one ->
        one.signs()
            .forEach((name, sign) -> {
              if (sign.values().count() + sign.values().dropped() > 0) {
                signs.add(figures(one, sign).of(name, sign.values().unit()));
              }
            }));
    // `highestAtLeast` also considers incomplete scores, whose missing vital signs could only have
    // raised them.
    person
        .flatMap(Report.Person::news2)
        .filter(scores -> scores.highest().or(scores::highestAtLeast).isPresent())
        .map(scores ->
            new Figures()
                .put("highest", scores.highest())
                .put("highest_at_least", scores.highestAtLeast()))
        .ifPresent(figures -> signs.add(figures.of(NEWS2, /* unit= */ "")));
    report.ecg().ifPresent(ecg -> signs.add(figures(ecg).of(ECG, /* unit= */ "")));
    // Add the statistics that the lab's own analysis script has computed, if any.
    signs.addAll(ScriptFindings.figures(report, person));
    return signs;
  }

  /// Collects one vital sign's statistics. Its `Burden` says how long and how far it was beyond its
  /// limits. For oxygen saturation, `desaturations3` and `desaturations4` count drops of at least 3
  /// and 4 percentage points, and `t90` is the time below 90%.
  private static Figures figures(Report.Person person, Report.Sign sign) {
    Optional<Burden> burden = sign.burden();
    return new Figures()
        .put("count", sign.values().count())
        .put("coverage", Optional.of(coverage(person, sign)))
        .put("mean", sign.values().mean())
        .put("min", sign.values().min())
        .put("max", sign.values().max())
        .put("trend_per_hour", sign.trendPerHour())
        .put("episodes", sign.episodes())
        .put("low_limit", burden.flatMap(Burden::low))
        .put("minutes_below", burden.flatMap(Burden::minutesBelow))
        .put("area_below", burden.flatMap(Burden::areaBelow))
        .put("high_limit", burden.flatMap(Burden::high))
        .put("minutes_above", burden.flatMap(Burden::minutesAbove))
        .put("area_above", burden.flatMap(Burden::areaAbove))
        .put("desaturations3_per_hour", burden.flatMap(Burden::desaturations3PerHour))
        .put("desaturations4_per_hour", burden.flatMap(Burden::desaturations4PerHour))
        .put("t90_minutes", sign.oximetry().map(Report.Oximetry::t90Minutes))
        .put("t90_share", sign.oximetry().map(Report.Oximetry::t90Share));
  }

  /// Collects the ECG's statistics. Those from `sdnn_ms` to `lf_hf` are the standard measures of
  /// heart rate variability.
  private static Figures figures(EcgSummary ecg) {
    Optional<EcgSummary.Quality> quality = ecg.quality();
    EcgSummary.Variability variability = ecg.variability();
    Optional<EcgSummary.Events> events = ecg.events();
    // The result for atrial fibrillation (AF) is inconclusive if too much of the rhythm couldn't be
    // classified. In that case, `af_burden` (the share of time in AF) is omitted, and `af_episodes`
    // is reported only if it is above 0.
    Optional<EcgSummary.AtrialFibrillation> fibrillation = ecg.atrialFibrillation();
    return new Figures()
        .put("beats", ecg.beats())
        .put("mean_rate", ecg.meanRate())
        .put("early_beats", ecg.earlyBeats())
        .put("fast_runs", quality.map(EcgSummary.Quality::fastRuns))
        .put("usable_share", quality.map(EcgSummary.Quality::usableShare))
        .put("left_out_share", quality.map(EcgSummary.Quality::leftOutShare))
        .put("irregular_share", quality.map(EcgSummary.Quality::irregularShare))
        .put("paced_share", quality.map(EcgSummary.Quality::pacedShare))
        .put("sdnn_ms", variability.sdnnMillis())
        .put("rmssd_ms", variability.rmssdMillis())
        .put("pnn50", variability.pnn50())
        .put("sd1_ms", variability.sd1Millis())
        .put("sd2_ms", variability.sd2Millis())
        .put("lf", variability.lf())
        .put("hf", variability.hf())
        .put("lf_hf", variability.lfHf())
        .put("v_beats", events.map(EcgSummary.Events::ventricularBeats))
        .put("s_beats", events.map(EcgSummary.Events::supraventricularBeats))
        .put("pauses", events.map(EcgSummary.Events::pauses))
        .put(
            "longest_pause_seconds",
            events.flatMap(EcgSummary.Events::longestPause).map(Report.Point::value))
        .put("lowest_rate", events.flatMap(EcgSummary.Events::lowestRate).map(Report.Point::value))
        .put(
            "highest_rate", events.flatMap(EcgSummary.Events::highestRate).map(Report.Point::value))
        .put(
            "af_episodes",
            fibrillation
                .filter(found -> found.episodes() > 0 || found.conclusive())
                .map(EcgSummary.AtrialFibrillation::episodes))
        .put(
            "af_burden",
            fibrillation
                .filter(EcgSummary.AtrialFibrillation::conclusive)
                .map(EcgSummary.AtrialFibrillation::burden));
  }

  /// Rounds to six decimal places. A huge value is left as it is.
  private static double round(double value) {
    return Math.abs(value) < 1e9 ? Math.rint(value * 1e6) / 1e6 : value;
  }

  /// Collects the statistics of a vital sign in order, omitting absent ones.
  private static final class Figures {
    private final Map<String, Double> byName = new LinkedHashMap<>();

    Figures put(String name, long count) {
      return put(name, Optional.of(count));
    }

    Figures put(String name, Optional<? extends Number> value) {
      value.ifPresent(number -> byName.put(name, round(number.doubleValue())));
      return this;
    }

    SignSummary of(String name, String unit) {
      return new SignSummary(name, unit, byName);
    }
  }
}
