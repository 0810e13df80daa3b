package dev.millrace.analysis.vitals;

import dev.millrace.analysis.chart.ChartWriter;
import dev.millrace.analysis.report.ChannelCounter;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Analyses the time series of one vital sign of one person: its gaps, per-window statistics,
/// episodes (periods outside the normal range), trend and chart. Not thread-safe.
///
/// The input is the sign's table cells, row by row. A *step* is the time between two successive
/// cells, and the *usual interval* is the median of the last five steps.
///
/// A cell that arrives more than one and a half intervals after the previous one is *late*. It is
/// buffered until the next five cells are known, because it may be the start of a slower
/// measurement schedule. For example, after a cell every minute, a step of 15 minutes is a gap if
/// the next steps are a minute again, but a new schedule if they are 15 minutes too.
///
/// The first 256 cells determine whether the vital sign is *sparse*, meaning that it is measured
/// less often than the table has rows. Empty cells count as missing values only if the vital sign
/// is not sparse and the next non-empty cell is late.
final class SignSeries {
  private static final int NEARBY_STEPS = 5;

  /// How many cells are buffered at the start, to find the usual interval and whether the sign is
  /// sparse.
  private static final int LOOK_AHEAD = 256;

  /// By default, values that are more than this many usual intervals apart have a gap between them.
  private static final int GAP_INTERVALS = 3;

  private static final long NONE = Long.MIN_VALUE;

  private final SignTables tables;
  private final String person;
  private final Column column;

  private final ChannelCounter counter;
  private final Windows windows;
  private final SignLimitTracker limitTracker;

  /// Collects the long gaps and unusable cells for the report. Its rules are stricter than those of
  /// `endGap`, which counts short gaps too.
  private final DataGaps dataGaps;

  private final Trend trend = new Trend();

  /// Recognizes a *diary*: manual measurements taken in groups, such as two cuff readings every
  /// morning. The short steps within a group are *repeats*, and don't affect the usual interval.
  private final RepeatedSpotChecks spotChecks = new RepeatedSpotChecks();

  private final List<Sample> buffered = new ArrayList<>();

  /// The most recent steps, as a ring buffer that is indexed by `stepCount`.
  private final long[] steps = new long[NEARBY_STEPS];

  /// Whether the sign may be measured only occasionally, as by a cuff. A device may fill the rows
  /// in between with a code, so any cell without a usable value is skipped as a *placeholder*.
  private final boolean intermittent;

  private final long firstMicros;
  private @Nullable ChartWriter chart;
  private boolean lacksChart = true;

  /// The latest time that has been drawn on the chart.
  private long drawnMicros = NONE;

  private boolean intervalKnown;
  private boolean sparse;
  private long intervalMicros;

  /// The row number of the last cell. See `moment` in [#add].
  private long lastMoment;

  /// The time of the last processed cell, even if it had no usable value.
  private long lastCellMicros = NONE;

  /// The time of the last processed cell that had a usable value.
  private long lastValueMicros = NONE;

  private double lastValue;

  /// When the current run of missing values began, or `NONE` if no value is missing.
  private long missingSinceMicros = NONE;

  private long gaps;
  private long gapMicros;
  private long stepCount;

  /// The number of cells whose text reported an alarm, or a value beyond the device's scale.
  private long offScale;

  /// Whether a placeholder cell (see `intermittent`) has been skipped since the last `Sample`.
  private boolean skippedPlaceholder;

  /// Whether the current run of missing values includes a value that was dropped as invalid.
  private boolean droppedInGap;

  /// The number of zeros that were dropped as "no signal" and are not part of a `Sample` yet.
  private int newZeros;

  /// The number of dropped zeros in the samples that were processed since the last usable value.
  private long zerosInGap;

  /// A non-empty cell. Its value is NaN if it holds a code for a missing value, or if its value was
  /// dropped as invalid.
  ///
  /// @param emptyBefore the number of empty cells between the previous sample and this one
  /// @param afterPlaceholders whether placeholder cells (see `intermittent`) were skipped before
  ///   this one
  /// @param dropped whether the cell was dropped as invalid, as opposed to being marked as missing
  /// @param zeros the number of zeros that were dropped as "no signal", counting this cell and the
  ///   skipped placeholders
  private record Sample(
      long micros,
      double value,
      long emptyBefore,
      boolean afterPlaceholders,
      boolean dropped,
      int zeros) {}

  /// @param firstMicros the time of the person's first row
  SignSeries(SignTables tables, String person, Column column, long firstMicros) {
    this.tables = tables;
    this.person = person;
    this.column = column;
    this.firstMicros = firstMicros;

    this.counter = new ChannelCounter(column.unit().orElse(""));
    this.windows = new Windows(tables, person, column);
    this.limitTracker = new SignLimitTracker(tables, person, column);
    // `news2()` identifies the standard vital signs of the NEWS2 early warning score. Any other
    // column counts as intermittent if the template gives it a lowest possible value.
    this.intermittent =
        switch (column.news2().orElse(null)) {
          case SPO2, PULSE, RESPIRATION -> false;
          case SYSTOLIC, TEMPERATURE, OXYGEN, CONSCIOUSNESS -> true;
          case null -> column.min().isPresent();
        };
    this.dataGaps = new DataGaps(tables, column, intermittent);
  }

  ChannelCounter counter() {
    return counter;
  }

  /// Whether [#setChart] has not been called.
  boolean lacksChart() {
    return lacksChart;
  }

  void setChart(@Nullable ChartWriter writer) {
    chart = writer;
    lacksChart = false;
  }

  /// Adds a cell.
  ///
  /// @param moment the number of this row among the person's rows, counting from 1. If it rises by
  ///   more than 1 between calls, the rows in between had an empty cell for this sign. It is always
  ///   0 in a table with one row per measurement, which has no empty cells
  /// @param index the position of this sign's cell in `cells`
  void add(long moment, long micros, Cells cells, int index) throws IOException {
    double value = cells.value(index);
    Cells.State state = cells.state(index);
    if (state == Cells.State.OFF_SCALE) {
      offScale++;
      dataGaps.addOffScaleText(micros, cells.text(index));
    } else if (state == Cells.State.NOT_A_NUMBER) {
      dataGaps.addUnreadableCell(micros, cells.text(index));
    }
    // `number` is the cell as it was read, and `value` is NaN if data cleaning dropped it.
    newZeros += Double.isNaN(value) && cells.number(index) == 0 ? 1 : 0;
    // Skip a placeholder. Advancing `lastMoment` keeps its row from counting as an empty cell.
    if (intermittent && Double.isNaN(value)) {
      lastMoment += moment > 0 ? 1 : 0;
      skippedPlaceholder = true;
      return;
    }
    var sample =
        new Sample(
            micros,
            value,
            Math.max(0, moment - lastMoment - 1),
            skippedPlaceholder,
            !state.kept() && state != Cells.State.MISSING,
            newZeros);
    newZeros = 0;
    lastMoment = moment;
    skippedPlaceholder = false;
    if (intervalKnown && buffered.isEmpty() && !isLate(micros)) {
      process(sample);
      return;
    }
    buffered.add(sample);
    if (buffered.size() >= (intervalKnown ? NEARBY_STEPS + 1 : LOOK_AHEAD)) {
      processBuffered(NEARBY_STEPS);
    }
  }

  /// Returns the end index of the rows, starting at `from`, that can be added in bulk: they
  /// continue this series at its usual interval, and end neither a window nor an episode.
  ///
  /// @param moment the number of the row before `from`, counted as in [#add]
  /// @param index this sign's column in `rows`
  /// @return an exclusive index of at most `to`, which is `from` if no row qualifies
  int endOfSteadyRows(long moment, EvenRows rows, int index, int from, int to) {
    // Bulk addition requires all of the following:
    // - No cell is buffered, skipped or missing, and the series isn't a diary.
    // - The rows have the usual interval, and the row before `from` supplied the last value.
    // - The chart hasn't been drawn beyond that value, as happens when the clock is set back.
    // - The analysis template doesn't set its own gap length (`gapSeconds`), under which even a
    //   usual step may be a gap.
    boolean steady =
        intervalKnown
            && buffered.isEmpty()
            && !skippedPlaceholder
            && !spotChecks.isInDiary()
            && moment == lastMoment
            && missingSinceMicros == NONE
            && intervalMicros == rows.stepMicros()
            && lastValueMicros == rows.micros(from - 1)
            && drawnMicros <= lastValueMicros
            && tables.gapSeconds().isEmpty();
    return steady
        ? limitTracker.endOfRangeWithoutCrossing(
            rows, index, from, Math.min(to, windows.endOfWindow(rows, from)))
        : from;
  }

  /// Adds a range of values in bulk. The range must have been approved by [#endOfSteadyRows].
  void addAll(ColumnSlice slice) throws IOException {
    // Only the last `NEARBY_STEPS` steps are remembered, so adding more equal steps would change
    // nothing.
    for (int i = 0; i < Math.min(slice.count, NEARBY_STEPS); i++) {
      dataGaps.addInterval(slice.micros(i - 1), slice.micros(i));
      addStep(slice.stepMicros);
    }
    lastMoment += slice.count;
    lastCellMicros = slice.lastMicros();
    lastValueMicros = lastCellMicros;
    lastValue = slice.last();
    counter.addAll(slice.values, slice.count);
    windows.addAll(slice);
    limitTracker.addAll(slice);
    for (int i = 0; i < slice.count; i++) {
      trend.add(slice.seconds[i], slice.values[i]);
    }
    if (chart != null) {
      drawnMicros = lastCellMicros;
      chart.addAll(slice.seconds, slice.values, slice.count);
    }
  }

  private boolean isLate(long micros) {
    return lastCellMicros != NONE && micros - lastCellMicros > intervalMicros * 3 / 2;
  }

  /// Processes the buffered cells, stopping at a late cell that has fewer than `needed` cells after
  /// it.
  private void processBuffered(int needed) throws IOException {
    if (!intervalKnown) {
      intervalKnown = true;
      spotChecks.detect(stepsAhead(0, LOOK_AHEAD).toArray());
      useInterval(medianStep(0, LOOK_AHEAD));
      // The sign is sparse if fewer than half of its samples directly follow the previous sample,
      // without an empty cell or a placeholder between them.
      long adjacent =
          buffered.stream()
              .skip(1)
              .filter(sample -> sample.emptyBefore() == 0 && !sample.afterPlaceholders())
              .count();
      sparse = !buffered.isEmpty() && (adjacent == 0 || adjacent * 2 < buffered.size() - 1);
    }
    int next = 0;
    for (; next < buffered.size(); next++) {
      long micros = buffered.get(next).micros();
      if (isLate(micros)) {
        int after = buffered.size() - next - 1;
        if (after < needed) {
          break;
        }
        // Switch to a slower schedule if the following cells have a longer interval, and the late
        // cell would not be a gap at that interval. Fewer than two cells don't show a schedule.
        long intervalAhead = after < 2 ? 0 : medianStep(next, NEARBY_STEPS);
        if (intervalAhead > intervalMicros
            && micros - lastCellMicros <= GAP_INTERVALS * intervalAhead) {
          useInterval(intervalAhead);
        }
      }
      process(buffered.get(next));
    }
    buffered.subList(0, next).clear();
  }

  /// Returns the median of up to `maxSteps` intervals after the buffered cell at `from`, or 0 if
  /// there are none.
  private long medianStep(int from, int maxSteps) {
    long[] sorted =
        stepsAhead(from, maxSteps).filter(step -> !spotChecks.isRepeat(step)).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
  }

  private LongStream stepsAhead(int from, int maxSteps) {
    return IntStream.range(from + 1, Math.min(buffered.size(), from + 1 + maxSteps))
        .mapToLong(i -> buffered.get(i).micros() - buffered.get(i - 1).micros())
        .filter(step -> step > 0);
  }

  private void useInterval(long micros) {
    intervalMicros = micros;
    Arrays.fill(steps, micros);
  }

  private void addStep(long micros) {
    spotChecks.add(micros);
    if (spotChecks.isRepeat(micros)) {
      return;
    }
    steps[(int) (stepCount++ % NEARBY_STEPS)] = micros;
    if (micros != intervalMicros) {
      long[] sorted = steps.clone();
      Arrays.sort(sorted);
      intervalMicros = sorted[NEARBY_STEPS / 2];
    }
  }

  private void process(Sample sample) throws IOException {
    long micros = sample.micros();
    double value = sample.value();
    long step = lastCellMicros == NONE ? 0 : micros - lastCellMicros;
    // A negative step means that the recording's clock was set back.
    if (step < 0) {
      endSection(lastCellMicros);
    }
    // The empty cells before this one are missing values only if this cell is late. The first cell
    // is late if it comes more than half an interval after the person's first row.
    if (lastCellMicros == NONE ? micros - firstMicros > intervalMicros / 2 : isLate(micros)) {
      countEmpty(sample.emptyBefore(), sample.afterPlaceholders());
    }
    lastCellMicros = micros;
    zerosInGap += sample.zeros();
    if (Double.isNaN(value)) {
      missingSinceMicros = missingSinceMicros == NONE ? micros : missingSinceMicros;
      droppedInGap |= sample.dropped();
    } else {
      // Skip the check for a gap in the common case: nothing is missing, the value is exactly on
      // time, and the template doesn't set its own gap length.
      if (missingSinceMicros != NONE || step != intervalMicros || tables.gapSeconds().isPresent()) {
        endGap(micros);
      }
      if (lastValueMicros != NONE) {
        dataGaps.addInterval(lastValueMicros, micros);
      }
      lastValueMicros = micros;
      lastValue = value;
      zerosInGap = 0;
      windows.add(micros, value);
      limitTracker.add(micros, value, spotChecks.isInDiary());
      trend.add(tables.timeline().seconds(micros), value);
      draw(micros, value);
    }
    if (step > 0) {
      addStep(step);
    }
  }

  /// Adds a value to the chart. Chart times can't go backwards, so after the clock is set back,
  /// values are drawn at the latest time so far until the clock catches up.
  private void draw(long micros, double value) throws IOException {
    if (chart != null) {
      drawnMicros = Math.max(drawnMicros, micros);
      chart.add(tables.timeline().seconds(drawnMicros), value);
    }
  }

  /// Ends the series, or its part before the clock is set back.
  private void endSection(long lastMicros) throws IOException {
    if (missingSinceMicros != NONE) {
      endGap(lastMicros + intervalMicros);
    }
    windows.flush();
    limitTracker.interrupt(lastValueMicros + intervalMicros);
    lastValueMicros = NONE;
  }

  /// Counts empty cells as missing values and notes when the missing data began. Does nothing for a
  /// sparse sign, whose empty cells are expected.
  private void countEmpty(long cells, boolean skippedPlaceholders) {
    if ((cells > 0 || skippedPlaceholders) && !sparse) {
      counter.countMissing(cells);
      if (missingSinceMicros == NONE) {
        missingSinceMicros = lastCellMicros == NONE ? firstMicros : lastCellMicros + intervalMicros;
      }
    }
  }

  /// Handles a possible gap that ends at `toMicros`. A gap lasts from the time when a value was due
  /// until the next value.
  ///
  /// If the template sets `gapSeconds`, a gap is recorded when the values are further apart than
  /// that. Otherwise it is recorded when a value was missing, or when the values are more than
  /// `GAP_INTERVALS` usual intervals apart.
  private void endGap(long toMicros) throws IOException {
    // The gap would begin (`from`) when the next value was due, or at the first missing value if
    // that is earlier. `distance` is the time since the last value, or since `from` if there is
    // none.
    boolean hasMissingValues = missingSinceMicros != NONE;
    long due = lastValueMicros == NONE ? toMicros : lastValueMicros + intervalMicros;
    long from = hasMissingValues ? Math.min(missingSinceMicros, due) : due;
    long distance = toMicros - (lastValueMicros == NONE ? from : lastValueMicros);
    boolean dropped = droppedInGap;
    missingSinceMicros = NONE;
    droppedInGap = false;
    boolean gap =
        tables.gapSeconds().isPresent()
            ? distance > tables.gapSeconds().get() * 1e6
            : hasMissingValues || distance > GAP_INTERVALS * intervalMicros;
    if (!gap) {
      return;
    }
    // If `gapSeconds` is shorter than the usual interval, a gap can end before the next value was
    // even due. Such a gap is measured from the last value instead.
    from = from >= toMicros && !hasMissingValues ? lastValueMicros : from;
    if (from >= toMicros) {
      return;
    }
    gaps++;
    if (lastValueMicros != NONE) {
      dataGaps.addValueBeforeGap(lastValueMicros, lastValue, toMicros - lastValueMicros);
    }
    dataGaps.addGap(from, toMicros, intervalMicros, dropped);
    gapMicros += toMicros - from;
    limitTracker.interrupt(from);
    // Dropped zeros may have been real readings, so the tracker is told how long they lasted. For a
    // sign that is measured only occasionally, they are just placeholders.
    if (zerosInGap > 0 && !(intermittent && sparse)) {
      limitTracker.addZeros(from, Math.min(toMicros - from, zerosInGap * intervalMicros));
    }
    tables
        .beginRow(tables.gaps(), person, column, from)
        .text(tables.timeline().text().apply(toMicros))
        .number((toMicros - from) / 1e6)
        .endRow();
    // NaN breaks the chart's line.
    draw(from, Double.NaN);
  }

  /// Ends the series and returns its statistics.
  ///
  /// @param moments the number of the person's last row, counted like `moment` in `add`
  /// @param lastMicros the time of the person's last row
  /// @param detailed whether to include the extremes and the full lists of episodes and gaps. To
  ///   limit its size, a report includes these only for the first vital signs in it
  Report.Sign finish(long moments, long lastMicros, boolean detailed) throws IOException {
    processBuffered(/* needed= */ 0);
    zerosInGap += newZeros;
    // Empty cells at the end are missing values only if another cell was due by the last row.
    if (lastCellMicros == NONE || lastMicros - lastCellMicros >= intervalMicros) {
      countEmpty(moments - lastMoment, skippedPlaceholder);
    }
    if (lastValueMicros != NONE) {
      // If a vital sign's values stop before the person's last row, `dataGaps` reports that period,
      // but it is not counted in `gaps` here.
      dataGaps.addGap(
          lastValueMicros + intervalMicros, lastMicros, intervalMicros, /* dropped= */ false);
      // No value follows the last one, so the period without values is unbounded.
      dataGaps.addValueBeforeGap(lastValueMicros, lastValue, /* unseenMicros= */ Long.MAX_VALUE);
    }
    endSection(lastMicros);
    if (chart != null) {
      chart.finish();
    }
    return limitTracker.statistics(
        counter.statistics(),
        gaps,
        gapMicros / 1e6,
        trend.perHour(),
        offScale,
        dataGaps.finish(lastMicros, detailed),
        detailed);
  }

  /// Returns the worst period of zeros that were dropped as "no signal" and may hide a more severe
  /// episode than was observed. Call this after [#finish].
  Optional<Report.Zeros> finishZeros() {
    return limitTracker.finishZeros();
  }

  /// Returns the usual interval between measurements, or 0 if there are fewer than two. Call this
  /// after [#finish].
  long intervalMicros() {
    return intervalMicros;
  }
}
