package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Finds the worst period in which one person's vital signs together reach a trigger: a NEWS2 early
/// warning score of 5, 6 or 7 that lasts for a minimum time. A complete score needs seven
/// parameters, but missing ones could only add points, so two signs can be enough. Not thread-safe.
///
/// For each row, the caller calls [#advanceTo] and then [#add] for each value. A *field* is an
/// index into `columns`. All times are in microseconds.
final class CombinedSigns {
  private static final long SECOND = 1_000_000;

  /// How long a value keeps counting toward the score. `News2Table` allows the same 15 minutes for
  /// one set of observations.
  private static final long MAX_VALUE_AGE_MICROS = 900 * SECOND;

  /// The highest value in the lookup tables, in tenths: 250.0. All higher values score the same.
  private static final int MAX_TENTHS = 2500;

  private record Trigger(int points, long micros, Severity severity) {}

  /// The triggers, in order of increasing severity. Their minimum durations keep a single false
  /// sample from counting.
  private static final List<Trigger> TRIGGERS =
      List.of(
          new Trigger(5, 60 * SECOND, Severity.MODERATE),
          new Trigger(6, 20 * SECOND, Severity.MODERATE),
          new Trigger(7, 60 * SECOND, Severity.SEVERE));

  private final List<Column> columns;
  private final Timeline timeline;

  /// The indexes of the columns that score points, sorted so that columns of the same NEWS2
  /// parameter, such as `HR` and `PULSE`, are adjacent.
  private final int[] scoredFields;

  /// A lookup table for each field, giving the points for each value in tenths of its unit. It is
  /// empty for signs that are not scored.
  private final byte[][] bands;

  // The points of each field's latest value, and the time of that value.
  private final int[] points;
  private final long[] valueMicros;

  // For each trigger, how long the score has been at or above it without a break, and since when.
  private final long[] triggerDurationMicros = new long[TRIGGERS.size()];
  private final long[] triggerStartMicros = new long[TRIGGERS.size()];

  /// The sum of `points`. The real score is never higher, because it leaves out expired values and
  /// counts only the worst column of each parameter.
  private int total;

  /// The time of the current row.
  private long lastMicros;

  /// The most recent nonzero interval between two rows.
  private long stepMicros;

  /// The number of rows processed for the current person.
  private int rowCount;

  /// The index in `TRIGGERS` of the most severe trigger reached so far, or -1 if none has been
  /// reached.
  private int worstTrigger = -1;

  // The start and duration of the worst period, and the signs that contributed points to it.
  private long worstFromMicros;
  private long worstDurationMicros;
  private List<String> worstSigns = List.of();

  CombinedSigns(List<Column> columns, SignTables tables) {
    this.columns = columns;
    this.timeline = tables.timeline();
    this.bands = columns.stream().map(column -> bands(column, tables)).toArray(byte[][]::new);
    this.scoredFields =
        IntStream.range(0, bands.length)
            .filter(i -> bands[i].length > 0)
            .boxed()
            .sorted(Comparator.comparing(i -> columns.get(i).news2().orElseThrow()))
            .mapToInt(i -> i)
            .toArray();
    this.points = new int[bands.length];
    this.valueMicros = new long[bands.length];
  }

  /// Builds the lookup table for a column. The user's analysis settings (the template) may give the
  /// column a wider normal range than the standard one, on its low side (-1) or its high side (1).
  /// Values within that range then score no points.
  private static byte[] bands(Column column, SignTables tables) {
    if (!tables.news2() || column.news2().isEmpty() || !column.hasLimits()) {
      return new byte[0];
    }
    boolean lenient =
        Threshold.hasWiderLimitThanStandard(column, -1)
            || Threshold.hasWiderLimitThanStandard(column, 1);
    boolean fahrenheit = News2.isFahrenheit(column);
    byte[] bands = new byte[MAX_TENTHS + 1];
    for (int tenths = 0; tenths <= MAX_TENTHS; tenths++) {
      double value = tenths / 10.0;
      if (!lenient || column.isBeyondLimits(value)) {
        bands[tenths] =
            (byte)
                News2.points(
                    column.news2().get(),
                    fahrenheit ? (value - 32) / 1.8 : value,
                    tables.spo2Scale(),
                    /* onOxygen= */ false);
      }
    }
    return bands;
  }

  /// Advances to the time of the next row. The previous values are assumed to have lasted until
  /// then, but for at most three times the previous step, so that a gap doesn't count in full. For
  /// example, with one row per second, a gap of an hour counts as three seconds.
  void advanceTo(long micros) {
    long step = rowCount++ == 0 ? 0 : Math.max(0, micros - lastMicros);
    // There is nothing to update unless the lowest trigger may be reached, or a period is still
    // open and may have to be ended.
    if (total >= TRIGGERS.getFirst().points || triggerDurationMicros[0] > 0) {
      extendTriggerDurations(stepMicros > 0 && step > 3 * stepMicros ? 3 * stepMicros : step);
    }
    stepMicros = step > 0 ? step : stepMicros;
    lastMicros = micros;
  }

  /// Adds a value for the current moment. NaN cancels the field's previous value.
  void add(int field, double value) {
    byte[] pointsTable = bands[field];
    if (pointsTable.length > 0) {
      int newPoints = Double.isNaN(value) ? 0 : pointsOf(pointsTable, value);
      total += newPoints - points[field];
      points[field] = newPoints;
      valueMicros[field] = lastMicros;
    }
  }

  private static int pointsOf(byte[] pointsTable, double value) {
    return pointsTable[Math.clamp((int) (value * 10 + 0.5), 0, MAX_TENTHS)];
  }

  /// Returns the most points that any value in `slice`, a batch of the field's values, would add to
  /// its current points. Only the lowest and highest values need to be checked.
  int maxPointsIncrease(int field, ColumnSlice slice) {
    byte[] pointsTable = bands[field];
    return pointsTable.length == 0
        ? 0
        : Math.max(
            0,
            Math.max(pointsOf(pointsTable, slice.min), pointsOf(pointsTable, slice.max))
                - points[field]);
  }

  /// Adds a range of rows. If none of them can reach a trigger, only the last two need to be
  /// processed, because those determine the latest values and the time step.
  ///
  /// @param rise the most that these rows could add to the score: the sum of [#maxPointsIncrease]
  ///   over their columns
  void addAll(EvenRows rows, int from, int to, int rise) {
    boolean staysBelowTriggers =
        triggerDurationMicros[0] == 0 && total + rise < TRIGGERS.getFirst().points;
    for (int row = staysBelowTriggers ? Math.max(from, to - 2) : from; row < to; row++) {
      advanceTo(rows.micros(row));
      for (int i = 0; i < rows.width(); i++) {
        add(rows.field(i), rows.value(row, i));
      }
    }
  }

  /// Whether the score has been at a trigger level for at least `EpisodeZeros.MIN_ABNORMAL_MICROS`.
  /// A reading of zero is normally dropped as "no signal", which cancels its field's points. During
  /// such an episode the zero may be real, so the caller keeps the points instead.
  boolean isInEpisode() {
    return triggerDurationMicros[0] >= EpisodeZeros.MIN_ABNORMAL_MICROS;
  }

  /// Adds `micros` to the duration of each trigger that the current score reaches, and resets the
  /// other durations. Also updates the worst period, which is the longest one at the most severe
  /// trigger.
  private void extendTriggerDurations(long micros) {
    int score = score();
    for (int i = 0; i < triggerDurationMicros.length; i++) {
      triggerStartMicros[i] = triggerDurationMicros[i] == 0 ? lastMicros : triggerStartMicros[i];
      triggerDurationMicros[i] =
          score >= TRIGGERS.get(i).points ? triggerDurationMicros[i] + micros : 0;
      // A period that has lasted long enough becomes the worst if its trigger is more severe than
      // the worst so far, or is the same trigger and the period is longer.
      if (triggerDurationMicros[i] >= TRIGGERS.get(i).micros
          && (i > worstTrigger
              || (i == worstTrigger && triggerDurationMicros[i] > worstDurationMicros))) {
        // List the contributing signs when a period first becomes the worst, not as it grows.
        if (i != worstTrigger || triggerStartMicros[i] != worstFromMicros) {
          worstSigns =
              IntStream.of(scoredFields)
                  .filter(field -> freshPoints(field) > 0)
                  .sorted()
                  .mapToObj(field -> columns.get(field).name())
                  .toList();
        }
        worstTrigger = i;
        worstFromMicros = triggerStartMicros[i];
        worstDurationMicros = triggerDurationMicros[i];
      }
    }
  }

  /// Sums the points. A parameter with several columns uses the worst of them.
  private int score() {
    int score = 0;
    // A parameter's columns are adjacent in `scoredFields`. `most` is the highest points among the
    // current parameter's columns, and is added to the score at the last of them.
    int most = 0;
    for (int i = 0; i < scoredFields.length; i++) {
      most = Math.max(most, freshPoints(scoredFields[i]));
      if (i + 1 == scoredFields.length
          || !columns
              .get(scoredFields[i])
              .news2()
              .equals(columns.get(scoredFields[i + 1]).news2())) {
        score += most;
        most = 0;
      }
    }
    return score;
  }

  private int freshPoints(int field) {
    return lastMicros - valueMicros[field] <= MAX_VALUE_AGE_MICROS ? points[field] : 0;
  }

  /// Returns the worst period for the current person, and resets the state for the next.
  Optional<Report.Together> endPerson() {
    extendTriggerDurations(stepMicros);
    // A period that extends past the last row is marked as lasting until the end of the recording.
    Optional<Report.Together> found =
        worstTrigger < 0
            ? Optional.empty()
            : Optional.of(
                new Report.Together(
                    TRIGGERS.get(worstTrigger).severity,
                    TRIGGERS.get(worstTrigger).points,
                    worstSigns,
                    timeline.stretch(
                        worstFromMicros, worstFromMicros + worstDurationMicros, lastMicros + 1)));
    Arrays.fill(points, 0);
    Arrays.fill(triggerDurationMicros, 0);
    total = 0;
    rowCount = 0;
    stepMicros = 0;
    worstTrigger = -1;
    return found;
  }
}
