package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import java.util.Arrays;
import java.util.Optional;

/// Finds the longest period in which none of a person's vital signs changes, as happens when a
/// faulty device repeats its last values. The period must last at least two hours, not counting
/// gaps. Only signs for which the template sets a range of valid values are watched. Not
/// thread-safe.
///
/// A *field* is one vital sign, and the arrays are indexed by field. A *step* is the time between
/// two successive values of a field.
final class FrozenValues {
  private static final long MIN_MICROS = 2 * 3_600_000_000L;

  /// The minimum number of repeated values, because a few successive manual measurements may agree
  /// by chance.
  private static final int MIN_REPEATS = 20;

  /// If the values change only 1 to 9 times in the whole recording, they are considered naturally
  /// steady and are not reported as frozen. Values that never change at all are reported.
  private static final int MIN_CHANGES = 10;

  /// A step is a gap if it is longer than both this and three times the previous step.
  private static final long MIN_GAP_MICROS = 10 * 60_000_000L;

  /// Each field's latest value, or NaN before its first.
  private final double[] lastValues;

  /// The time of each field's latest value.
  private final long[] previousMicros;

  /// The length of each field's latest step.
  private final long[] stepMicros;

  /// How long each field has been observed since `lastChangeMicros`, not counting gaps.
  private final long[] observedMicros;

  private long longestMicros;

  /// The number of changes in all fields so far. A field's first value isn't counted.
  private long changes;

  /// The number of repeated values in all fields since `lastChangeMicros`.
  private long repeats;

  /// When any field last changed, which is the start of the current period.
  private long lastChangeMicros;

  // The start and end of the longest frozen period so far, whose length is `longestMicros`.
  private long fromMicros;
  private long toMicros;

  FrozenValues(int fields) {
    lastValues = new double[fields];
    Arrays.fill(lastValues, Double.NaN);
    previousMicros = new long[fields];
    stepMicros = new long[fields];
    observedMicros = new long[fields];
  }

  /// Adds one value. If it repeats the field's latest value, it extends the current period.
  /// Otherwise it is a change, which starts a new period for all fields. A value whose time is
  /// before the start of the current period also counts as a change.
  void add(int field, long micros, double value) {
    if (!Double.isNaN(lastValues[field]) && micros > previousMicros[field]) {
      observe(field, micros);
    }
    previousMicros[field] = micros;
    if (value != lastValues[field] || micros < lastChangeMicros) {
      changes += Double.isNaN(lastValues[field]) ? 0 : 1;
      lastValues[field] = value;
      lastChangeMicros = micros;
      repeats = 0;
    } else if (++repeats >= MIN_REPEATS && observedMicros[field] > longestMicros) {
      longestMicros = observedMicros[field];
      fromMicros = lastChangeMicros;
      toMicros = micros;
    }
  }

  /// Adds the step that ends at `micros` to the field's `observedMicros`. If the step is a gap, the
  /// length of the step before it is added instead: with a value every minute, a gap of an hour
  /// adds one minute.
  private void observe(int field, long micros) {
    long step = micros - previousMicros[field];
    boolean gap = step > Math.max(MIN_GAP_MICROS, 3 * stepMicros[field]);
    // Start again from 0 if a new period has begun since this field's previous value. The total
    // can't exceed the period's length.
    long before = previousMicros[field] > lastChangeMicros ? observedMicros[field] : 0;
    observedMicros[field] =
        Math.min(before + (gap ? stepMicros[field] : step), micros - lastChangeMicros);
    stepMicros[field] = step;
  }

  /// Adds the rows `from` to `to` (exclusive) of a block of evenly spaced rows.
  ///
  /// If the range is shorter than two hours, no frozen period fits between its first change and its
  /// last. The rows between those changes are then skipped, to save time.
  ///
  /// @param watched for each field, whether it is checked for frozen values
  void addAll(EvenRows rows, int from, int to, boolean[] watched) {
    // The last row that differs from the row before it, or `from` if there is none.
    int lastChange = to - 1;
    while (lastChange > from && !changesAt(rows, lastChange, watched)) {
      lastChange--;
    }
    boolean brief = (to - from) * rows.stepMicros() < MIN_MICROS;
    for (int row = from; row < to; ) {
      for (int i = 0; i < rows.width(); i++) {
        if (watched[rows.field(i)]) {
          add(rows.field(i), rows.micros(row), rows.value(row, i));
        }
      }
      // If this row had a change, jump to the row before `lastChange`, so that `add` still sees
      // that last change. The skipped changes aren't counted, so jump only once `changes` has
      // reached `MIN_CHANGES` and its exact value no longer matters.
      row =
          brief && changes >= MIN_CHANGES && lastChangeMicros == rows.micros(row)
              ? Math.max(row + 1, lastChange - 1)
              : row + 1;
    }
  }

  /// Whether any watched field differs between `row` and the row before it. `scaled` returns a
  /// value in its stored form, an integer.
  private static boolean changesAt(EvenRows rows, int row, boolean[] watched) {
    for (int i = 0; i < rows.width(); i++) {
      if (watched[rows.field(i)] && rows.scaled(row, i) != rows.scaled(row - 1, i)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the longest frozen period, if there is one to report.
  ///
  /// @param lastMicros the time of the person's last row
  Optional<Report.Stretch> finish(Timeline timeline, long lastMicros) {
    return longestMicros >= MIN_MICROS && (changes == 0 || changes >= MIN_CHANGES)
        ? Optional.of(timeline.stretch(fromMicros, toMicros, lastMicros))
        : Optional.empty();
  }
}
