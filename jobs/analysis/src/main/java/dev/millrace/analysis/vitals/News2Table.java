package dev.millrace.analysis.vitals;

import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.Warning;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Column.Parameter;
import dev.millrace.analysis.template.OxygenUnit;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.CsvWriter;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Calculates the NEWS2 early warning score for each round of observations, and writes `news2.csv`.
/// Not thread-safe.
///
/// NEWS2 gives 0 to 3 points to each of seven *parameters*: respiration rate, SpO2, supplemental
/// oxygen, systolic pressure, pulse, consciousness and temperature. Their sum is the score, which
/// exists only for a *complete* round, one with all seven. The column `atLeast` holds the sum of
/// the points that are known, even for an incomplete round.
///
/// A *round* is a set of measurements that are scored together. It collects values for up to 15
/// minutes, or until a parameter repeats. Missing parameters are filled in from the preceding 15
/// minutes, because a monitor keeps running while a nurse enters the other values. A value that is
/// already part of a complete score is not reused.
final class News2Table {
  /// A round with fewer parameters is counted, but not written.
  private static final int MIN_PARAMETERS_TO_WRITE = 4;

  private static final long ROUND_MICROS = 15 * 60_000_000L;
  private static final int RED_POINTS = 3;
  private static final Parameter[] PARAMETERS = Parameter.values();

  private final List<Column> columns;

  /// For each column, its position in the template (the analysis settings). Columns that the
  /// template lacks come last.
  private final int[] templateOrder;

  private final boolean[] fahrenheit;
  private final List<OxygenUnit> oxygenUnits;

  /// Whether scores are calculated. If not, only the level of consciousness is checked.
  private final boolean calculatesScores;

  /// Whether the table has too few NEWS2 parameters for anything to be reported, so that rows only
  /// need to be counted.
  private final boolean onlyCountsRows;

  /// Which of NEWS2's two SpO2 scales applies: 2 for hypercapnic respiratory failure, otherwise 1.
  private final int spo2Scale;

  private final Timeline timeline;
  private final Findings findings;
  private final CsvWriter csv;

  /// The latest value of each parameter, and its time.
  private final Map<Parameter, Double> values = new EnumMap<>(Parameter.class);

  private final Map<Parameter, Long> valueMicros = new EnumMap<>(Parameter.class);

  // The parameters measured in the current round (without those filled in), in the previous round,
  // and in any finished round of the current person.
  private final Set<Parameter> roundParameters = EnumSet.noneOf(Parameter.class);
  private final Set<Parameter> lastRoundParameters = EnumSet.noneOf(Parameter.class);
  private final Set<Parameter> personParameters = EnumSet.noneOf(Parameter.class);

  /// The person's first value of each parameter that scored three points. See `noteRed`.
  private final Map<String, Report.Point> firstRedValues = new TreeMap<>();

  private String person = "";

  // The times of the current round's first row, and of the latest row.
  private long roundMicros;
  private long lastMicros;

  // The current person's totals: the numbers of complete and incomplete rounds, the highest
  // complete score, and the highest `atLeast` with its time.
  private long complete;
  private long incomplete;
  private int highest;
  private Report.@Nullable Point peak;

  News2Table(
      List<Column> columns, Template template, SignTables tables, Output output, Findings findings)
      throws IOException {
    this.columns = columns;
    List<String> names = template.columns().stream().map(Column::name).toList();
    this.templateOrder =
        columns.stream()
            .mapToInt(column ->
                names.contains(column.name()) ? names.indexOf(column.name()) : names.size())
            .toArray();
    this.fahrenheit = new boolean[columns.size()];
    for (int i = 0; i < fahrenheit.length; i++) {
      fahrenheit[i] = News2.isFahrenheit(columns.get(i));
    }
    Set<Parameter> availableParameters =
        columns.stream().flatMap(column -> column.news2().stream()).collect(Collectors.toSet());
    this.oxygenUnits = columns.stream().map(OxygenUnit::of).toList();
    this.calculatesScores = tables.news2();
    this.onlyCountsRows =
        (!calculatesScores || availableParameters.size() < MIN_PARAMETERS_TO_WRITE)
            && !availableParameters.contains(Parameter.CONSCIOUSNESS);
    this.spo2Scale = tables.spo2Scale();
    this.timeline = tables.timeline();
    this.findings = findings;
    this.csv =
        output.csv(
            "news2.csv",
            "person",
            "time",
            "score",
            "risk",
            "respiration",
            "spo2",
            "oxygen",
            "systolic",
            "pulse",
            "consciousness",
            "temperature",
            "atLeast");
  }

  void add(Observation observation) throws IOException {
    if (onlyCountsRows) {
      incomplete++;
      return;
    }
    Map<Parameter, Double> rowValues = parameters(observation.cells());
    long micros = observation.micros();
    // End the round if time has gone backwards, its 15 minutes are over, or a parameter repeats.
    if (micros < lastMicros
        || micros - roundMicros > ROUND_MICROS
        || !Collections.disjoint(roundParameters, rowValues.keySet())) {
      endRound();
    }
    if (roundParameters.isEmpty()) {
      person = observation.person();
      roundMicros = micros;
    }
    lastMicros = micros;
    values.putAll(rowValues);
    rowValues.keySet().forEach(parameter -> valueMicros.put(parameter, micros));
    roundParameters.addAll(rowValues.keySet());
  }

  void addAll(String name, EvenRows rows, int from, int to) throws IOException {
    if (onlyCountsRows) {
      incomplete += to - from;
      return;
    }
    for (int row = from; row < to; row++) {
      add(rows.observation(name, row));
    }
  }

  /// Returns the parameters in a row. If two columns provide the same parameter, the one that the
  /// template lists first is used. Oxygen counts as given if any column says so. Values that were
  /// flagged as out of range are ignored.
  private Map<Parameter, Double> parameters(Cells cells) {
    Map<Parameter, Double> rowValues = new EnumMap<>(Parameter.class);
    // For each parameter, the template position of the column whose value is in `rowValues`.
    Map<Parameter, Integer> chosen = new EnumMap<>(Parameter.class);
    for (int i = 0; i < cells.size(); i++) {
      int field = cells.field(i);
      Parameter parameter = columns.get(field).news2().orElse(null);
      double number = cells.state(i) == Cells.State.FLAGGED ? Double.NaN : cells.value(i);
      if (parameter == null
          || Double.isNaN(number)
          || (!calculatesScores && parameter != Parameter.CONSCIOUSNESS)) {
        continue;
      }
      if (parameter == Parameter.OXYGEN) {
        // A text cell has already been translated to a number that is positive if oxygen is given.
        // The meaning of a numeric cell depends on the column's unit.
        boolean given =
            cells.state(i) == Cells.State.TEXT
                ? number > 0
                : oxygenUnits.get(field).isSupplemental(number);
        rowValues.merge(parameter, given ? 1.0 : 0.0, Math::max);
      } else if (templateOrder[field] < chosen.getOrDefault(parameter, Integer.MAX_VALUE)) {
        chosen.put(parameter, templateOrder[field]);
        rowValues.put(parameter, fahrenheit[field] ? (number - 32) / 1.8 : number);
      }
    }
    return rowValues;
  }

  private void endRound() throws IOException {
    if (roundParameters.isEmpty()) {
      return;
    }
    // Forget the values from earlier rounds that are too old to fill in this one.
    values
        .keySet()
        .removeIf(parameter ->
            !roundParameters.contains(parameter)
                && Math.abs(roundMicros - valueMicros.getOrDefault(parameter, roundMicros))
                    > ROUND_MICROS);
    // A round with few parameters of its own is written only if one of them was missing from the
    // previous round. Otherwise, each new reading from a monitor would be scored again with the
    // same old manual entry.
    boolean written =
        values.size() >= MIN_PARAMETERS_TO_WRITE
            && (roundParameters.size() >= MIN_PARAMETERS_TO_WRITE
                || !lastRoundParameters.containsAll(roundParameters));
    // Monitors don't record these two parameters.
    boolean enteredByNurse =
        roundParameters.contains(Parameter.CONSCIOUSNESS)
            || roundParameters.contains(Parameter.OXYGEN);
    Map<Parameter, Integer> points =
        written || enteredByNurse ? News2.points(values, spo2Scale) : Map.of();
    if (enteredByNurse) {
      noteRed(points, written);
    }
    if (written) {
      write(points);
    }
    if (News2.score(points).isPresent()) {
      complete++;
      values.clear();
    } else {
      incomplete++;
    }
    personParameters.addAll(roundParameters);
    lastRoundParameters.clear();
    lastRoundParameters.addAll(roundParameters);
    roundParameters.clear();
  }

  /// Records the first value of each parameter that scores three points (a "red score"), for a
  /// round that a nurse entered. A single such entry is enough for a finding. A monitor's values
  /// are checked elsewhere, and must persist for the time that [Threshold] defines. If the round
  /// isn't written, only consciousness is checked.
  private void noteRed(Map<Parameter, Integer> points, boolean roundIsWritten) {
    values.forEach((parameter, value) -> {
      if (points.getOrDefault(parameter, 0) == RED_POINTS
          && (roundIsWritten || parameter == Parameter.CONSCIOUSNESS)) {
        firstRedValues.computeIfAbsent(
            parameter.name().toLowerCase(Locale.ROOT),
            _ ->
                timeline.point(
                    SignTables.rounded(value), valueMicros.getOrDefault(parameter, roundMicros)));
      }
    });
  }

  private void write(Map<Parameter, Integer> points) throws IOException {
    OptionalInt score = News2.score(points);
    highest = Math.max(highest, score.orElse(0));
    csv.text(person).text(timeline.text().apply(roundMicros));
    csv.text(score.isPresent() ? Integer.toString(score.getAsInt()) : "").text(News2.risk(points));
    for (Parameter parameter : PARAMETERS) {
      csv.text(Objects.toString(points.get(parameter), ""));
    }
    int atLeast = points.values().stream().mapToInt(Integer::intValue).sum();
    if (peak == null || atLeast > peak.value()) {
      peak = timeline.point(atLeast, roundMicros);
    }
    csv.number(atLeast).endRow();
  }

  /// Returns the scores of the current person, and resets the state for the next.
  Report.Scores endPerson() throws IOException {
    endRound();
    // Warn if all seven parameters were measured, but never close enough in time for a score.
    if (complete == 0 && personParameters.size() == PARAMETERS.length) {
      findings.warn(new Warning(Warning.NO_NEWS2_ROUND, Report.Scores.NO_ROUND));
    }
    var scores =
        new Report.Scores(
            complete,
            incomplete,
            complete == 0 ? Optional.empty() : Optional.of(highest),
            Optional.ofNullable(peak).map(point -> (int) point.value()),
            Optional.ofNullable(peak),
            new TreeMap<>(firstRedValues));
    complete = 0;
    incomplete = 0;
    highest = 0;
    peak = null;
    firstRedValues.clear();
    values.clear();
    personParameters.clear();
    lastRoundParameters.clear();
    return scores;
  }
}
