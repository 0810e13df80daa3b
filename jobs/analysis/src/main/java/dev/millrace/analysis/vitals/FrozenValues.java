package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import java.util.Arrays;
import java.util.Optional;

/// Finds the longest period in which none of a person's vital signs changes, as happens when a
/// faulty device repeats its last values. The period must last at least two hours, not counting
/// gaps. Not thread-safe.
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

  private final double[] lastValues;
  private final long[] previousMicros;
  private final long[] stepMicros;

  /// Holds, for each field, the time without gaps since the last change of any field.
  private final long[] observedMicros;

  private long longestMicros;
  private long changes;
  private long repeats;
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

  /// Adds one value. A new value, or a time before the last change, counts as a change and ends the
  /// current period for all fields. A repeated value extends the period.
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

  /// Adds the step since the field's previous value to its unchanged time. A gap counts only as
  /// long as the step before it. The count restarts if any field has changed since that value.
  private void observe(int field, long micros) {
    long step = micros - previousMicros[field];
    boolean gap = step > Math.max(MIN_GAP_MICROS, 3 * stepMicros[field]);
    long before = previousMicros[field] > lastChangeMicros ? observedMicros[field] : 0;
    observedMicros[field] =
        Math.min(before + (gap ? stepMicros[field] : step), micros - lastChangeMicros);
    stepMicros[field] = step;
  }

  /// Adds a range of rows. If the range is too short to contain a frozen period, the rows between
  /// its first and last change are skipped.
  ///
  /// @param watched for each field, whether it is checked for frozen values
  void addAll(EvenRows rows, int from, int to, boolean[] watched) {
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
      // After a row with a change, jump to the row before the last change. Skipped changes aren't
      // counted, so this is allowed only once `MIN_CHANGES` has been reached.
      row =
          brief && changes >= MIN_CHANGES && lastChangeMicros == rows.micros(row)
              ? Math.max(row + 1, lastChange - 1)
              : row + 1;
    }
  }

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
