package dev.millrace.analysis.table;

import dev.millrace.analysis.clock.TimeWriter;
import dev.millrace.analysis.layout.Fields;
import dev.millrace.analysis.vitals.Cells;
import dev.millrace.analysis.vitals.EvenRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds where a recording's clock was set back, so that sorting by time doesn't mix the rows from
/// before and after the change. Not thread-safe.
///
/// Each *series* (the rows of one person or channel) is examined separately. For example, a series
/// has one row per minute up to 02:59, and then continues from 02:00. The first 32 rows after this
/// step, called the *probes*, are compared with the rows that came earlier in the file:
///
/// - If no earlier rows cover those times, parts of the file are merely out of order.
/// - If earlier rows have the same times and values, two exports overlap.
/// - If they have the same times but other values, the clock was set back. A new *stretch* begins,
///   which is a section of the recording that is sorted separately.
/// - If the probes fall between the earlier rows (02:00:30, 02:01:30 and so on), they are simply
///   sorted in, because a database can export rows in any order. The exception is a waveform, whose
///   samples are never interleaved like that. There, new values mean that the clock was set back.
///
/// Call [#add] for each row, then [#detectClockChanges], and finally [#withStretchNumber].
final class ClockSteps {
  /// A backward step is examined only if at least this many rows before and after it are in time
  /// order.
  private static final int MIN_RUN = 5;

  private static final int MIN_PROBES = 3;
  private static final int MAX_PROBES = 32;
  private static final int MAX_STEPS = 10_000;
  private static final int MAX_STEPS_OF_SERIES = 100;
  private static final int MAX_SERIES = 100_000;

  private final Fields fields;
  private final boolean hasWaveforms;
  private final Map<Reading.Series, SeriesState> states = new HashMap<>();
  private final List<Step> steps = new ArrayList<>();

  // The series of the last row, and its state. They save a lookup for consecutive rows.
  private Reading.@Nullable Series lastSeries;
  private SeriesState current = new SeriesState();

  private static final class SeriesState {
    final List<Step> steps = new ArrayList<>();

    /// The most recent backward step, for which probes are collected, or null if it isn't examined.
    @Nullable Step pendingStep;

    long lastMicros = Long.MIN_VALUE;

    /// The number of rows since the last backward step.
    long rowsInOrder;

    long rows;
    long stepsBack;
  }

  /// A backward step of the clock, with the times and value hashes of the first rows after it (the
  /// probes).
  private static final class Step {
    /// The line number of the first row after the step.
    final long line;

    /// The time of the last row before the step.
    final long fromMicros;

    final long[] micros = new long[MAX_PROBES];
    final int[] hashes = new int[MAX_PROBES];

    /// The fields (measurements, such as the heart rate) in which the probes have numbers. Only
    /// earlier rows that have a number in one of these fields are compared.
    final BitSet fields = new BitSet();

    /// The probes whose values equal those of an earlier row at or near their time.
    final BitSet repeated = new BitSet();

    /// The probes that have exactly the time of an earlier row.
    final BitSet sameTime = new BitSet();

    /// The number of probes recorded in `micros` and `hashes`.
    int probes;

    /// The number of earlier rows that have been compared with the probes.
    long earlierRows;

    Step(long line, long fromMicros) {
      this.line = line;
      this.fromMicros = fromMicros;
    }

    /// Compares an earlier row with the probes that are nearest in time.
    void compare(long time, int hash) {
      earlierRows++;
      long nearest =
          Arrays.stream(micros, 0, probes).map(probe -> Math.abs(probe - time)).min().orElseThrow();
      IntStream.range(0, probes)
          .filter(i -> Math.abs(micros[i] - time) == nearest && hashes[i] == hash)
          .forEach(repeated::set);
      IntStream.range(0, probes).filter(i -> micros[i] == time).forEach(sameTime::set);
    }

    /// Whether more than half of the probes have exactly the same time as an earlier row.
    boolean repeatsTimes() {
      return sameTime.cardinality() * 2 > probes;
    }

    /// Whether the probes have new values for times that earlier rows already cover. For example,
    /// 32 probes need at least 16 earlier rows in their time range. Fewer than 16 probes may then
    /// repeat an earlier row's values, or fewer than 10 if there are only 20 earlier rows.
    boolean hasNewValues() {
      return earlierRows * 2 >= probes
          && repeated.cardinality() * 2L < Math.min(probes, earlierRows);
    }
  }

  ClockSteps(Fields fields, boolean hasWaveforms) {
    this.fields = fields;
    this.hasWaveforms = hasWaveforms;
  }

  /// Adds a row. Rows must be added in file order.
  void add(Reading row) {
    SeriesState state = state(row);
    if (row.micros() < state.lastMicros) {
      boolean shouldExamine =
          state.rowsInOrder >= MIN_RUN
              && steps.size() < MAX_STEPS
              && state.steps.size() < MAX_STEPS_OF_SERIES;
      state.pendingStep = shouldExamine ? new Step(row.line(), state.lastMicros) : null;
      state.stepsBack++;
      state.rowsInOrder = 0;
    }
    state.lastMicros = row.micros();
    state.rows++;
    state.rowsInOrder++;
    // Record the rows after a step as probes, until the clock has passed `fromMicros` again.
    // The step is kept for examination once enough rows have followed it in order.
    Step step = state.pendingStep;
    if (step != null && state.rowsInOrder <= MAX_PROBES) {
      if (row.micros() <= step.fromMicros) {
        step.micros[step.probes] = row.micros();
        step.hashes[step.probes++] = hash(row);
        keptNumericCells(row).forEach(cell -> step.fields.set(cell.field()));
      }
      if (state.rowsInOrder == MIN_RUN && step.probes >= MIN_PROBES) {
        state.steps.add(step);
        steps.add(step);
      }
    }
  }

  /// Accounts for a block of rows with increasing times that follow the last row added. Returns
  /// false if they must be added one at a time instead.
  boolean tryAddBlock(EvenRows rows) {
    if (current.pendingStep != null && current.rowsInOrder < MAX_PROBES) {
      return false;
    }
    current.lastMicros = rows.micros(rows.count() - 1);
    current.rows += rows.count();
    current.rowsInOrder += rows.count();
    return true;
  }

  /// Returns the state of the row's series. Series beyond `MAX_SERIES` get a state that isn't kept,
  /// so their clock changes aren't detected.
  private SeriesState state(Reading row) {
    boolean same = row.series().equals(lastSeries);
    lastSeries = row.series();
    if (!same) {
      current =
          states.size() < MAX_SERIES
              ? states.computeIfAbsent(lastSeries, _ -> new SeriesState())
              : states.getOrDefault(lastSeries, new SeriesState());
    }
    return current;
  }

  /// Returns the row's numeric cells, except for those that validation dropped or that are missing.
  private Stream<Cells.Cell> keptNumericCells(Reading row) {
    return row.cells().list().stream()
        .filter(cell -> cell.state().kept() && fields.column(cell.field()).numeric());
  }

  private int hash(Reading row) {
    return keptNumericCells(row)
        .map(cell -> cell.field() + "=" + cell.written())
        .toList()
        .hashCode();
  }

  /// Determines which backward steps were real clock changes, and reports them.
  ///
  /// @return whether there were any
  boolean detectClockChanges(ReadingSort rows, RowChangeLog changeLog, TimeWriter clock)
      throws IOException {
    // Ignore series whose rows are unordered, since those have short increasing runs by chance. A
    // series counts as unordered if more than one in ten of its rows steps back.
    states
        .values()
        .removeIf(state -> state.steps.isEmpty() || state.stepsBack * 2 * MIN_RUN > state.rows);
    if (states.isEmpty()) {
      return false;
    }
    lastSeries = null;
    // Compare each step's probes with the rows from earlier in the file that cover the same times.
    rows.forEach(row -> {
      for (Step step : state(row).steps) {
        if (row.line() < step.line
            && row.micros() >= step.micros[0]
            && row.micros() <= step.micros[step.probes - 1]
            && keptNumericCells(row).anyMatch(cell -> step.fields.get(cell.field()))) {
          step.compare(row.micros(), hash(row));
        }
      }
    });
    // A step without new values only shows that parts of the file are out of order, or overlap.
    steps.removeIf(step -> !step.hasNewValues());
    // Except in a waveform, a step whose rows fall between earlier ones only gets a warning.
    for (Step step : steps) {
      if (!hasWaveforms && !step.repeatsTimes()) {
        changeLog.countForWarning(
            "rows that go back between earlier ones are sorted by their times",
            step.line,
            clock.write(step.micros[0]));
      }
    }
    steps.removeIf(step -> !hasWaveforms && !step.repeatsTimes());
    // The remaining steps are real clock changes.
    Set<Step> setBack = Set.copyOf(steps);
    states.values().forEach(state -> state.steps.retainAll(setBack));
    for (Step step : steps) {
      changeLog.logValueWithWarning(
          step.line,
          "time",
          "the clock steps back, and the rows after the step are kept with their times",
          clock.write(step.fromMicros) + " to " + clock.write(step.micros[0]));
    }
    return !steps.isEmpty();
  }

  /// Returns the row with its stretch number, which is how many times its series' clock was set
  /// back before it. Call this after [#detectClockChanges].
  Reading withStretchNumber(Reading row) {
    int stretch = 0;
    for (Step step : state(row).steps) {
      stretch += step.line <= row.line() ? 1 : 0;
    }
    return new Reading(row.series(), stretch, row.micros(), row.line(), row.cells());
  }
}
