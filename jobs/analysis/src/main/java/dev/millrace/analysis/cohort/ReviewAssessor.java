package dev.millrace.analysis.cohort;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.RecordingClock;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.analysis.vitals.ArterialWave;
import dev.millrace.client.operation.CohortOperations.Assessment;
import dev.millrace.client.operation.CohortOperations.Assessment.Outcome;
import dev.millrace.client.operation.CohortOperations.Finding;
import dev.millrace.client.operation.CohortOperations.Severity;
import dev.millrace.client.operation.CohortOperations.Sparkline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Collects the findings for one person in an analyzed recording, and decides whether someone
/// should review the result. This is not a clinical alarm.
///
/// A *finding* is something abnormal in a vital sign ("sign") or the ECG, or reported by the lab's
/// own script. An *obstacle* is a problem that prevents a reliable judgement, such as poor data.
/// Any finding that is more than mild means that the result needs review. Otherwise, any obstacle
/// means that the result could not be judged. The outcome "nothing stands out" is possible only if
/// at least one vital sign, the ECG or the NEWS2 early warning score was checked, and no
/// measurement went unchecked (see [UncheckedColumns]).
final class ReviewAssessor {
  /// The minimum fraction of the recording for which a vital sign or an ECG must be usable.
  static final double MIN_COVERAGE = 0.8;

  /// The maximum weight, which is reserved for a possible cardiac arrest. Other findings weigh up
  /// to 1.
  static final double MAX_WEIGHT = 1.9;

  // Findings and obstacles are sorted by priority, highest first. A priority is one of these base
  // ranks plus a weight, such as the affected fraction of the recording. `SEVERE` and `MODERATE`
  // are for findings, and the others are for obstacles. Mild findings have the base rank -1.
  private static final double SEVERE = 10;
  private static final double MODERATE = 8;
  static final double FAILURE = 7;
  private static final double POOR_DATA = 3;
  private static final double WARNING = 1;

  private static final double MAX_REJECTED_ROW_SHARE = 0.05;
  private static final int MAX_REASONS = 10;

  private record Ranked<T>(double priority, T what) {}

  final FindingFormatter formatter;

  /// Where the recording was made, such as on a ward, which determines what counts as normal.
  final Template.Setting setting;

  private final List<Ranked<Finding>> findings = new ArrayList<>();
  private final List<Ranked<String>> obstacles = new ArrayList<>();

  /// The names of the signs that had enough values to be checked.
  private final List<String> checked = new ArrayList<>();

  /// A message for each sign whose series was too short to be checked.
  private final List<String> tooShort = new ArrayList<>();

  private List<String> unchecked = List.of();
  private Optional<Sparkline> sparkline = Optional.empty();
  private Optional<String> assumption = Optional.empty();

  /// The smallest fraction of the recording for which any checked sign has values.
  private double leastCoverage = 1;

  /// Describes the worst episode, which is a period in which a sign was outside its limits.
  private Optional<String> worstEpisode = Optional.empty();

  private ReviewAssessor(FindingFormatter formatter, Template.Setting setting) {
    this.setting = setting;
    this.formatter = formatter;
  }

  /// Runs all checks for one person, or for a recording that has only waveforms if `person` is
  /// empty. If the analysis failed, the failure is recorded as an obstacle instead. The report's
  /// `doubts` are questions that the user must answer before the analysis can succeed.
  ///
  /// @param scriptChanged whether the lab's own analysis script, or its software environment, has
  ///   been replaced or deleted since the report was written
  static ReviewAssessor of(Report report, Optional<Report.Person> person, boolean scriptChanged) {
    double seconds =
        person
            .flatMap(Report.Person::seconds)
            .or(() -> report.ecg().flatMap(EcgSummary::quality).map(EcgSummary.Quality::seconds))
            .orElse(0.0);
    var assessor =
        new ReviewAssessor(
            new FindingFormatter(RecordingClock.of(report.start()), seconds),
            report.setting().orElse(Template.Setting.WARD));
    if (report.failure().isPresent()) {
      assessor.obstacles.add(
          new Ranked<>(
              FAILURE, report.doubts().isEmpty() ? report.failure().get() : "a question is open"));
    } else {
      person.ifPresent(one -> assessor.assess(one, report.ignored()));
      report.ecg().ifPresent(ecg -> new EcgChecks(assessor).assess(ecg));
      assessor.assess(report, person);
      report
          .script()
          .ifPresent(
              script -> ScriptFindings.assess(assessor, script.runFor(person), scriptChanged));
    }
    assessor.findings.sort(Comparator.comparingDouble(one -> -one.priority()));
    assessor.obstacles.sort(Comparator.comparingDouble(one -> -one.priority()));
    person.ifPresent(assessor::markOxygenSupplyChecked);
    assessor.unchecked = assessor.findUnchecked(report, person);
    // Drop the findings for signs that are listed as not checked. These are all mild, because
    // `findUnchecked` omits any sign that has a more serious finding.
    assessor.findings.removeIf(one -> assessor.unchecked.contains(one.what().sign()));
    // An unchecked measurement matters once everything else seems fine.
    if (assessor.priority() == 0) {
      UncheckedColumns.obstacle(report, person, assessor.unchecked, assessor.checked)
          .ifPresent(text -> assessor.obstacles.add(new Ranked<>(WARNING, text)));
    }
    assessor.sparkline = assessor.sparkline(report, person);
    return assessor;
  }

  /// Records a finding.
  ///
  /// @param weight orders findings of the same severity. It is from 0 to 1, or up to [#MAX_WEIGHT]
  ///   for a severe finding
  void addFinding(
      Severity severity, double weight, String sign, String text, Optional<Report.Point> location) {
    double rank =
        switch (severity) {
          case SEVERE -> SEVERE;
          case MODERATE -> MODERATE;
          case MILD -> -1;
        };
    findings.add(
        new Ranked<>(
            rank + Math.clamp(weight, 0, severity == Severity.SEVERE ? MAX_WEIGHT : 1),
            new Finding(severity, sign, text, location.map(Report.Point::seconds))));
  }

  /// Records a problem that prevents part of the data from being judged.
  ///
  /// @param share orders the data problems: 1 ranks first, and 0 last. It is nominally the affected
  ///   fraction of the data, but many callers pass a fixed value
  void addDataProblem(double share, String text) {
    obstacles.add(new Ranked<>(POOR_DATA + Math.clamp(share, 0, 1), text));
  }

  /// Records an assumption that the one-line summary must mention if the outcome is "nothing stands
  /// out".
  void recordAssumption(String text) {
    assumption = Optional.of(text);
  }

  /// Records that a vital sign had enough values to be checked.
  void markChecked(String sign, double coverage) {
    checked.add(sign);
    leastCoverage = Math.min(leastCoverage, coverage);
  }

  /// Records why a vital sign was not checked. This becomes an obstacle only if no other sign was
  /// checked.
  void recordTooShort(String text) {
    tooShort.add(text);
  }

  /// Whether a finding so far has at least this severity.
  boolean hasFindingOfAtLeast(Severity severity) {
    return findings.stream().anyMatch(one -> one.what().severity().compareTo(severity) >= 0);
  }

  /// Returns the highest priority of any finding or obstacle, or 0 if there are only mild findings
  /// or none.
  double priority() {
    return Stream.concat(findings.stream(), obstacles.stream())
        .mapToDouble(Ranked::priority)
        .reduce(0, Math::max);
  }

  /// Returns the texts of the moderate and severe findings, followed by those of the obstacles.
  List<String> reasons() {
    Stream<String> found =
        findings.stream()
            .map(Ranked::what)
            .filter(one -> one.severity() != Severity.MILD)
            .map(Finding::text);
    return Stream.concat(found, obstacles.stream().map(Ranked::what))
        .distinct()
        .limit(MAX_REASONS)
        .toList();
  }

  Assessment assessment() {
    Outcome outcome =
        priority() >= MODERATE
            ? Outcome.NEEDS_LOOK
            : obstacles.isEmpty() ? Outcome.NOTHING_STANDS_OUT : Outcome.NOT_JUDGED;
    String headline =
        switch (outcome) {
          case NEEDS_LOOK -> reasons().getFirst();
          case NOT_JUDGED -> "Could not be judged: " + reasons().getFirst();
          case NOTHING_STANDS_OUT ->
              "Nothing stands out in "
                  + FindingFormatter.joinNames(checked)
                  + (leastCoverage < 0.95
                      ? ", with values for at least %s of the time"
                          .formatted(FindingFormatter.percent(leastCoverage))
                      : "")
                  + assumption.map(text -> "; " + text).orElse("")
                  + (unchecked.isEmpty()
                      ? ""
                      : "; not checked: "
                          + FindingFormatter.joinNames(FindingFormatter.shortened(unchecked)));
        };
    return new Assessment(
        outcome,
        headline,
        findings.stream().map(Ranked::what).limit(MAX_REASONS).toList(),
        obstacles.stream().map(Ranked::what).distinct().limit(MAX_REASONS).toList(),
        List.copyOf(checked),
        worstEpisode,
        unchecked,
        sparkline);
  }

  /// Chooses the miniature chart (sparkline) for the summary. Not every sign has one, so this takes
  /// the first that exists. It tries the signs with findings, worst first, and then all signs.
  private Optional<Sparkline> sparkline(Report report, Optional<Report.Person> person) {
    Map<String, Report.Sign> signs =
        new LinkedHashMap<>(person.map(Report.Person::signs).orElse(Map.of()));
    report.ecg().flatMap(EcgSummary::rate).ifPresent(rate -> signs.put(Summaries.ECG, rate));
    return Stream.concat(findings.stream().map(one -> one.what().sign()), signs.keySet().stream())
        .flatMap(name -> Stream.ofNullable(signs.get(name)))
        .flatMap(sign -> sign.sparkline().stream())
        .findFirst();
  }

  /// Adds the oxygen supply to the checked signs. It isn't enough for a judgement by itself, so it
  /// is added only if another sign was checked.
  private void markOxygenSupplyChecked(Report.Person person) {
    if (!checked.isEmpty()) {
      person.supplies().stream()
          .filter(name ->
              Stream.ofNullable(person.signs().get(name))
                  .anyMatch(sign -> sign.values().count() > 0))
          .filter(name -> !checked.contains(name))
          .forEach(checked::add);
    }
  }

  /// Returns the names of the columns, waveforms and notes that have values but were not checked.
  ///
  /// Besides the signs marked as checked, the list omits:
  /// - the inputs of the NEWS2 early warning score, if that score was checked or produced a finding
  /// - the oxygen supply columns (`supplies`)
  /// - signs whose NEWS2 points were added up (`together`)
  /// - arterial waveforms from which a systolic pressure was derived
  /// - signs that have a moderate or severe finding
  /// - ECG leads
  private List<String> findUnchecked(Report report, Optional<Report.Person> person) {
    boolean scored =
        checked.contains(Summaries.NEWS2)
            || findings.stream().anyMatch(one -> one.what().sign().equals(Summaries.NEWS2));
    Map<String, Report.Sign> signs = person.map(Report.Person::signs).orElse(Map.of());
    Set<String> names = new LinkedHashSet<>();
    // Start with every sign that has values, except the inputs of a NEWS2 score that was checked.
    signs.forEach((name, sign) -> {
      if (sign.values().count() > 0
          && (!scored || BuiltIn.STANDARD.column(name).flatMap(Column::news2).isEmpty())) {
        names.add(name);
      }
    });
    // Add the waveforms. These are the charted channels that belong to no person and aren't signs.
    report.charts().stream()
        .filter(chart -> chart.person().isEmpty())
        .map(Report.Chart::channel)
        .filter(name -> report.channels().containsKey(name) && !signs.containsKey(name))
        .forEach(names::add);
    person.ifPresent(one -> {
      names.addAll(one.notes());
      one.supplies().forEach(names::remove);
      one.together().ifPresent(found -> found.signs().forEach(names::remove));
    });
    names.removeIf(name ->
        checked.contains(name) || signs.containsKey(ArterialWave.derivedChannelName(name, "Sys")));
    findings.stream()
        .map(Ranked::what)
        .filter(one -> one.severity() != Severity.MILD)
        .forEach(one -> names.remove(one.sign()));
    report
        .ecg()
        .flatMap(EcgSummary::quality)
        .ifPresent(ecg -> names.removeAll(ecg.leads().keySet()));
    return List.copyOf(names);
  }

  private void assess(Report.Person person, List<String> ignored) {
    new VitalSignChecks(this, person, ignored).assess();

    worstEpisode =
        person.signs().entrySet().stream()
            .flatMap(sign ->
                sign.getValue().worstEpisodes().stream()
                    .map(episode -> Map.entry(sign.getKey(), episode)))
            .min(Map.Entry.comparingByValue(Report.Episode.WORST_FIRST))
            .map(worst -> formatter.episode(worst.getKey(), worst.getValue()));
  }

  /// Adds the obstacles that concern the whole recording: rejected rows, the report's warnings, an
  /// outdated analysis, or nothing having been checked. It must run after the checks of the signs,
  /// because it depends on which of them were checked.
  private void assess(Report report, Optional<Report.Person> person) {
    double rejected = (double) report.rejected() / report.rowsIn();
    if (rejected >= MAX_REJECTED_ROW_SHARE) {
      addDataProblem(rejected, FindingFormatter.percent(rejected) + " of the rows were rejected");
    }
    judgeRejectedRows(report, person);
    String name = person.map(Report.Person::name).orElse("");
    report.obstacles().stream()
        .filter(one -> one.person().isEmpty() || one.person().equals(name))
        .forEach(one -> addDataProblem(/* share= */ 1, one.text()));
    if (checked.isEmpty()) {
      tooShort.stream().limit(1).forEach(text -> addDataProblem(0, text));
    }
    boolean scored =
        person.flatMap(Report.Person::news2).flatMap(Report.Scores::highest).isPresent();
    // Each warning becomes an obstacle, unless it is only informative or another check covers it.
    for (Warning warning : warnings(report)) {
      boolean alreadyAccountedFor =
          switch (warning.code()) {
            case Warning.COUNTED, Warning.INFERRED, Warning.TOO_MANY_CHARTS, Warning.ECG_FIGURES ->
                true;
            // Most devices export some column for which the analysis has no rules.
            // `UncheckedColumns`
            // decides which of those matter. The warning is an obstacle only if no vital sign was
            // checked or found too short to check.
            case Warning.NO_RULES -> !(checked.isEmpty() && tooShort.isEmpty());
            // A NEWS2 score needs all its inputs to be measured close together. This warning that
            // some weren't is an obstacle only if the person got no score at all.
            case Warning.NO_NEWS2_ROUND -> scored;
            default -> false;
          };
      if (!alreadyAccountedFor) {
        obstacles.add(
            new Ranked<>(
                WARNING,
                warning.code().equals(Warning.UNIT_NEEDED)
                    ? warning.text()
                    : withoutRemedy(warning.text())));
      }
    }
    if (Summaries.isOutdated(report)) {
      obstacles.add(
          new Ranked<>(WARNING + 1, "an earlier version with fewer checks has analysed it"));
    }
    if (checked.isEmpty() && obstacles.isEmpty()) {
      addDataProblem(0, "it has no sign with limits and enough values");
    }
  }

  /// Returns a report's warnings. One that was stored without a code counts as [Warning#OTHER], so
  /// it is shown and prevents the outcome that nothing stands out.
  private static List<Warning> warnings(Report report) {
    List<Warning> all = new ArrayList<>(report.warningInfo());
    List<String> coded = all.stream().map(Warning::text).toList();
    report.warnings().stream()
        .filter(text -> !coded.contains(text))
        .map(Warning::other)
        .forEach(all::add);
    return all;
  }

  /// Reports rejected input rows that have abnormal values (`setAside`) as a data problem. A row
  /// that names no known person counts for everyone. If any rows were rejected, a gap of a second
  /// or more in the ECG is a data problem too, because it may hide a finding.
  private void judgeRejectedRows(Report report, Optional<Report.Person> person) {
    String name = person.map(Report.Person::name).orElse("");
    report.setAside().stream()
        .filter(rows -> rows.person().isEmpty() || rows.person().equals(name))
        .forEach(rows ->
            addDataProblem(
                /* share= */ 1,
                (rows.rows() == 1
                        ? "a rejected row has "
                        : rows.rows() + " rejected rows have abnormal values, first ")
                    + rows.values()
                    + " in line "
                    + rows.line()));
    if (report.rejected() > 0
        && report.ecg().stream()
            .flatMap(ecg -> ecg.noSignal().stream())
            .anyMatch(gap ->
                gap.reason().equals("missing") && gap.toSeconds() - gap.fromSeconds() >= 1)) {
      addDataProblem(0, "rows were rejected, and the ECG has a gap that may hide a finding");
    }
  }

  /// Shortens a warning of the form `problem: advice` by cutting it at its last colon. It is kept
  /// whole if it ends in a parenthesis. It is also kept whole if the text before the colon has at
  /// most four words, because such a short text only names a location, not the problem.
  private static String withoutRemedy(String warning) {
    String start = warning.substring(0, Math.max(0, warning.lastIndexOf(": ")));
    return !warning.endsWith(")") && start.split(" ", -1).length > 4 ? start : warning;
  }
}
