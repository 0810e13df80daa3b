package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Report.Burden;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.ChartedTexts;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the vital signs of one person, and reports the results to `ReviewAssessor`, which decides
/// whether the recording needs review.
///
/// A *finding* is something abnormal, such as a high NEWS2 (National Early Warning Score). Its
/// `weight` ranks it among findings of the same severity, highest first. A *data problem*, such as
/// a gap, prevents the conclusion that all is normal. Data problems are ranked by their `share`,
/// which is nominally the affected fraction of the data: 1 ranks first, and 0 last.
///
/// `docs/design/analysis.md` gives the source of each threshold.
final class VitalSignChecks {
  /// The oxygen flow, in litres per minute, at which a result needs review.
  private static final double MODERATE_OXYGEN_FLOW = 5;

  private static final double SEVERE_OXYGEN_FLOW = 10;
  private static final int URGENT_NEWS2 = 5;
  private static final int EMERGENCY_NEWS2 = 7;

  /// The first of three thresholds for the oxygen desaturation index (ODI), in desaturations per
  /// hour.
  private static final double MILD_ODI = 5;

  private static final double MODERATE_ODI = 15;
  private static final double SEVERE_ODI = 30;
  private static final double HOUR_SECONDS = 3600;

  /// The minimum amount of data needed to conclude that nothing stands out.
  private static final int MIN_VALUES = 5;

  private static final double MIN_SECONDS = 300;

  /// The fraction of the recording that occasional measurements must cover. Nurses don't take the
  /// temperature on every round, and a smartwatch measures only now and then.
  private static final double MIN_OCCASIONAL_COVERAGE = 0.5;

  /// A vital sign that has a value at least this often is considered continuous, and is expected
  /// throughout the recording.
  private static final double CONTINUOUS_SECONDS = 300;

  private final ReviewAssessor assessor;
  private final Report.Person person;

  /// The columns that the user has chosen to leave unchecked.
  private final List<String> ignored;

  VitalSignChecks(ReviewAssessor assessor, Report.Person person, List<String> ignored) {
    this.assessor = assessor;
    this.person = person;
    this.ignored = ignored;
  }

  void assess() {
    judgeGaps();
    person
        .signs()
        .forEach((name, sign) -> {
          // A sign's `burden` holds its limits, its desaturation rates and the total time that has
          // values. Its `lapses` describe its gaps, and its cells that hold text.
          new LimitChecks(assessor, name, name, sign).assess();
          sign.burden().ifPresent(burden -> judgeDesaturations(name, burden));
          sign.lapses().ifPresent(lapses -> judgeTextCells(name, lapses));
          judgeCoverage(name, sign);
        });
    if (person.signs().values().stream().allMatch(sign -> sign.values().count() == 0)) {
      assessor.addDataProblem(/* share= */ 1, "no sign has a value");
    } else {
      judgeAbsence(List.of("SpO2"));
      judgeAbsence(List.of("HR", "PULSE"));
    }
    person
        .frozen()
        .ifPresent(frozen ->
            assessor.addDataProblem(
                /* share= */ 0,
                "no sign changes %s, so the values may be frozen"
                    .formatted(assessor.formatter.describePeriod(frozen))));
    person.news2().ifPresent(this::assess);
    person.zeros().stream().max(Report.Zeros.WORST_LAST).ifPresent(this::judgeZeros);
    person.together().ifPresent(this::judgeCombinedScore);
    judgeAlarmsAndOxygen();
  }

  /// Reports the longest gap, together with all vital signs that share it. It ranks above the data
  /// problems that only give a percentage, because it also says when the data is missing.
  private void judgeGaps() {
    Map<Report.Stretch, List<String>> names = new LinkedHashMap<>();
    person
        .signs()
        .forEach((name, sign) -> {
          if (sign.values().count() >= MIN_VALUES) {
            sign.lapses()
                .flatMap(Report.Lapses::gap)
                .ifPresent(gap -> names.computeIfAbsent(gap, _ -> new ArrayList<>()).add(name));
          }
        });
    names.entrySet().stream()
        .max(Comparator.comparingDouble(one -> one.getKey().seconds()))
        .ifPresent(one ->
            assessor.addDataProblem(
                /* share= */ 1,
                FindingFormatter.joinNames(one.getValue())
                    + (one.getValue().size() == 1 ? " has" : " have")
                    + " no usable value "
                    + assessor.formatter.describePeriod(one.getKey())));
  }

  /// Reports the cells of a vital sign that hold text instead of a number. An alarm word, such as
  /// `LO` or `ASYSTOLE`, is a finding. Text that can't be read is a data problem.
  private void judgeTextCells(String name, Report.Lapses lapses) {
    lapses.words().forEach(word -> addAlarmWordFinding(name, name, word));
    lapses
        .unreadable()
        .ifPresent(cell ->
            assessor.addDataProblem(
                /* share= */ 0,
                name
                    + (cell.cells() == 1
                        ? " has a cell that can't be read, "
                        : " has " + cell.cells() + " cells that can't be read, first ")
                    + assessor.formatter.quote(cell)));
  }

  /// Reports an essential vital sign whose columns are empty. Monitors export columns for unused
  /// sensors too, but these signs are always expected.
  ///
  /// @param names signs that can substitute for each other
  private void judgeAbsence(List<String> names) {
    List<Map.Entry<String, Report.Sign>> signs =
        person.signs().entrySet().stream().filter(one -> names.contains(one.getKey())).toList();
    if (!signs.isEmpty() && signs.stream().allMatch(one -> one.getValue().values().count() == 0)) {
      assessor.addDataProblem(
          /* share= */ 1, signs.getFirst().getKey() + " has no value for 100 % of the time");
    }
  }

  /// Reports a period in which a vital sign reads 0. Depending on the surrounding values, this is
  /// taken for a loose sensor, a data problem or a possible cardiac arrest.
  private void judgeZeros(Report.Zeros zeros) {
    switch (zeros.context()) {
      case LOOSE_SENSOR -> {
        List<String> others =
            person.zeros().stream()
                .map(Report.Zeros::sign)
                .filter(sign -> !sign.equals(zeros.sign()))
                .toList();
        assessor.recordAssumption(
            describe(zeros)
                + ", taken for a loose sensor"
                + (others.isEmpty()
                    ? ""
                    : ", as are the zeros of " + FindingFormatter.joinNames(others)));
      }
      // The zeros last too long to be blamed on a loose sensor.
      case TOO_LONG -> assessor.addDataProblem(/* share= */ 0.9, describe(zeros));
      case IN_EPISODE ->
          addZerosFinding(zeros, Severity.MODERATE, /* weight= */ 0, "next to abnormal values");
      case BESIDE_ABNORMAL_SIGN ->
          addZerosFinding(
              zeros, Severity.MODERATE, /* weight= */ 0, "while another sign is abnormal");
      case ONLY_SIGN_STOPS ->
          addZerosFinding(
              zeros,
              Severity.SEVERE,
              /* weight= */ 0,
              "with no other sign of life: an arrest, or the sensor is off");
      case IN_SEVERE_EPISODE ->
          addZerosFinding(zeros, Severity.SEVERE, /* weight= */ 0, "next to critical values");
      case BESIDE_FAILING_SIGN ->
          addZerosFinding(
              zeros, Severity.SEVERE, /* weight= */ 0, "while another sign is critical");
      case OTHER_SIGNS_STOP ->
          addZerosFinding(
              zeros,
              Severity.SEVERE,
              /* weight= */ 0,
              "as do other signs: an arrest, or all sensors are off");
      case PATIENT_WORSENS ->
          addZerosFinding(
              zeros, Severity.SEVERE, ReviewAssessor.MAX_WEIGHT, "which may be an arrest");
    }
  }

  private void addZerosFinding(
      Report.Zeros zeros, Severity severity, double weight, String evidence) {
    assessor.addFinding(
        severity,
        weight,
        zeros.sign(),
        describe(zeros) + ", " + evidence,
        Optional.of(zeros.stretch().from()));
  }

  /// Describes the worst period of zeros. The total length of all such periods (`allSeconds`) is
  /// added if it is more than 10 % longer.
  private String describe(Report.Zeros zeros) {
    return zeros.sign()
        + " reads 0 "
        + assessor.formatter.describePeriod(zeros.stretch())
        + (zeros.allSeconds() > 1.1 * zeros.stretch().seconds()
            ? " (" + FindingFormatter.duration(zeros.allSeconds()) + " in all)"
            : "");
  }

  /// Reports the worst period in which several vital signs score NEWS2 points at once, but only if
  /// it is more severe than every existing finding. If any sign consists of spot checks, which are
  /// too far apart to tell how long a value lasted, the text gives only the start of the period.
  private void judgeCombinedScore(Report.Together found) {
    if (!assessor.hasFindingOfAtLeast(found.severity())) {
      boolean timed =
          person.signs().values().stream().allMatch(sign -> sign.spotChecks().isEmpty());
      assessor.addFinding(
          found.severity(),
          /* weight= */ 0,
          found.signs().getFirst(),
          "%s together have %s or more points of NEWS2 %s"
              .formatted(
                  FindingFormatter.joinNames(found.signs()),
                  found.points(),
                  timed
                      ? assessor.formatter.describePeriod(found.stretch())
                      : assessor.formatter.at(found.stretch().from())),
          Optional.of(found.stretch().from()));
    }
  }

  /// Reports a critical alarm in an alarm or note column, and a high flow of supplemental oxygen.
  /// `person.oxygen()` has the highest flow, and `first()` is its first occurrence.
  private void judgeAlarmsAndOxygen() {
    person.alarm().ifPresent(word -> addAlarmWordFinding("An alarm or note", /* sign= */ "", word));
    person
        .oxygen()
        .filter(most -> most.first().value() >= MODERATE_OXYGEN_FLOW)
        .ifPresent(most ->
            assessor.addFinding(
                most.first().value() >= SEVERE_OXYGEN_FLOW ? Severity.SEVERE : Severity.MODERATE,
                /* weight= */ 0.5,
                "SpO2",
                "Oxygen reaches " + assessor.formatter.quote(most),
                Optional.of(most.first())));
  }

  /// Reports an alarm word found in a cell. A word that means cardiac arrest is a severe finding,
  /// as a very low heart rate would be. Any other alarm word is a moderate finding.
  private void addAlarmWordFinding(String subject, String sign, Report.Quote word) {
    assessor.addFinding(
        ChartedTexts.mentionsArrest(word.text()) ? Severity.SEVERE : Severity.MODERATE,
        /* weight= */ 0.5,
        sign,
        subject
            + " reads "
            + assessor.formatter.quote(word)
            + (word.cells() > 1 ? ", and " + word.cells() + " times in all" : ""),
        Optional.of(word.first()));
  }

  /// Reports frequent desaturations (drops in SpO2). Five drops of 4 percentage points per hour are
  /// a moderate finding, as are 15 drops of 3 points. Thirty drops of 4 points are a severe one.
  ///
  /// In a recording shorter than an hour, the actual count must reach these thresholds. For
  /// example, 3 drops in 20 minutes count as 3, and not as 9 per hour.
  private void judgeDesaturations(String name, Burden burden) {
    double fractionOfHour = Math.min(1, burden.seconds() / HOUR_SECONDS);
    double threePointDropsPerHour = burden.desaturations3PerHour().orElse(0.0);
    double fourPointDropsPerHour = burden.desaturations4PerHour().orElse(0.0);
    boolean deep = fourPointDropsPerHour * fractionOfHour >= MILD_ODI;
    if (deep || threePointDropsPerHour * fractionOfHour >= MODERATE_ODI) {
      double index = deep ? fourPointDropsPerHour : threePointDropsPerHour;
      assessor.addFinding(
          fourPointDropsPerHour * fractionOfHour >= SEVERE_ODI
              ? Severity.SEVERE
              : Severity.MODERATE,
          /* weight= */ index / 1000,
          name,
          "%s falls by %s points or more %s times an hour"
              .formatted(name, deep ? 4 : 3, Math.round(index)),
          Optional.empty());
    }
  }

  /// Marks a vital sign as checked if it has enough values. Otherwise, records that it covers too
  /// little of the recording, or that its series is too short. A sign is skipped if it has no
  /// values, or has neither a lower nor an upper limit to be checked against.
  private void judgeCoverage(String name, Report.Sign sign) {
    Report.Channel values = sign.values();
    Optional<Burden> burden = sign.burden();
    if (values.count() + values.dropped() == 0
        || ignored.contains(name)
        || burden.filter(one -> one.low().isEmpty() && one.high().isEmpty()).isPresent()) {
      return;
    }
    // `seconds` is the total time for which the sign has values, and `coverage` is the fraction of
    // the recording in which it has no gap.
    double seconds = burden.map(Burden::seconds).orElse(0.0);
    double coverage = Summaries.coverage(person, sign);
    // A continuous sign is expected throughout, so its coverage can't exceed the share of the
    // person's whole recording for which it has values.
    if (values.count() >= MIN_VALUES
        && seconds > 0
        && seconds <= CONTINUOUS_SECONDS * (double) values.count()) {
      coverage = Math.min(coverage, seconds / person.seconds().orElse(seconds));
    }
    // Less coverage is required of a temperature (its unit starts with `°`), and of a recording
    // from daily life.
    if (coverage
        < (values.unit().startsWith("°") || assessor.setting == Template.Setting.DAILY_LIFE
            ? MIN_OCCASIONAL_COVERAGE
            : ReviewAssessor.MIN_COVERAGE)) {
      assessor.addDataProblem(
          1 - coverage,
          name + " has no value for " + FindingFormatter.percent(1 - coverage) + " of the time");
    } else if (values.count() >= MIN_VALUES && seconds >= MIN_SECONDS) {
      assessor.markChecked(name, coverage);
    } else {
      assessor.recordTooShort(
          name
              + " has only "
              + (seconds > 0
                  ? values.count() + " values over " + FindingFormatter.duration(seconds)
                  : "one reading"));
    }
  }

  /// Reports a high NEWS2 total, and each single parameter that scores the maximum of three points
  /// (`red`). A score that lacks some parameters counts too (`highestAtLeast`), because they could
  /// only have raised it.
  private void assess(Report.Scores scores) {
    int score = scores.highestAtLeast().or(scores::highest).orElse(0);
    if (score >= URGENT_NEWS2 && news2Applies(scores)) {
      assessor.addFinding(
          score >= EMERGENCY_NEWS2 ? Severity.SEVERE : Severity.MODERATE,
          /* weight= */ 1,
          Summaries.NEWS2,
          "NEWS2 reaches "
              + score
              + scores.peak().map(peak -> " " + assessor.formatter.at(peak)).orElse(""),
          scores.peak());
    }
    scores
        .red()
        .forEach((parameter, point) -> {
          boolean notAlert = parameter.equals("consciousness");
          String what =
              notAlert
                  ? "Not alert"
                  : "A " + noun(parameter) + " of " + FindingFormatter.number(point.value());
          assessor.addFinding(
              notAlert ? Severity.SEVERE : Severity.MODERATE,
              /* weight= */ 0,
              Summaries.NEWS2,
              what + " " + assessor.formatter.at(point) + ", which is 3 points of NEWS2",
              Optional.of(point));
        });
    // `complete()` counts the rounds of observations that have all seven NEWS2 parameters.
    if (scores.complete() > 0) {
      assessor.markChecked(Summaries.NEWS2, /* coverage= */ 1);
    }
  }

  /// Whether a high NEWS2 total is meaningful. Healthy people score points too when they sleep or
  /// exercise, so outside a hospital ward at least one complete round of observations is required.
  private boolean news2Applies(Report.Scores scores) {
    return assessor.setting == Template.Setting.WARD || scores.complete() > 0;
  }

  private static String noun(String parameter) {
    return switch (parameter) {
      case "spo2" -> "saturation";
      case "systolic" -> "systolic pressure";
      case "respiration" -> "respiratory rate";
      default -> parameter;
    };
  }
}
