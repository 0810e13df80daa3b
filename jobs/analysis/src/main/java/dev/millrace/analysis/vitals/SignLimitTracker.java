package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures how long and how far one vital sign, such as a heart rate, was beyond its limits (its
/// "burden"), along with its extremes and observed time. It also finds the *episodes*, which are
/// runs of values beyond a limit. The caller adds the values in time order, calls [#interrupt] at
/// each gap and at the end, and then reads [#statistics]. Not thread-safe.
///
/// Each value is assumed to last until the next value. The last value before a gap is assumed to
/// last for the sign's usual interval. A value therefore stays pending until its duration is known.
/// Values with the same time divide that duration equally.
final class SignLimitTracker {
  /// If the next value comes more than this long after a value, the earlier one is a *spot check*:
  /// an isolated measurement that says nothing about the time until the next.
  static final long SPOT_CHECK_INTERVAL_MICROS = 90 * 60_000_000L;

  private final Extremes sparklineExtremes = new Extremes();
  private final Column column;
  private final Timeline timeline;
  private final Episodes below;

  /// Tracks values that are within the lower limit but already below a severity threshold, such as
  /// an SpO2 of 91%.
  private final Episodes nearlyBelow;

  private final Episodes above;

  /// Checks that look for a heart or respiratory rate that stays above its resting level for many
  /// hours. Empty for other vital signs.
  private final RestingRate[] resting;

  /// The statistics of oxygen saturation (SpO2), or null for any other vital sign.
  private final @Nullable Oximetry oximetry;

  private long observedMicros;

  /// The part of `observedMicros` that follows spot checks.
  private long spotMicros;

  /// The time of the pending values, which are the first `pendingCount` of `pendingValues`.
  private long pendingSinceMicros;

  private double[] pendingValues = new double[1];
  private int pendingCount;
  private boolean pendingIsSpotCheck;
  private double lowest = Double.POSITIVE_INFINITY;
  private long lowestMicros;
  private double highest = Double.NEGATIVE_INFINITY;
  private long highestMicros;

  SignLimitTracker(SignTables tables, String person, Column column) {
    this.column = column;
    this.timeline = tables.timeline();
    this.below = Episodes.below(tables, person, column);
    this.nearlyBelow = Episodes.nearlyBelow(tables, person, column);
    this.above = Episodes.above(tables, person, column);
    this.resting = RestingRate.of(column, tables).toArray(RestingRate[]::new);
    // `news2()` tells which parameter of the NEWS2 early warning score the column holds, if any.
    this.oximetry =
        column.news2().equals(Optional.of(Column.Parameter.SPO2)) ? new Oximetry() : null;
  }

  /// @param spot whether the value is a spot check even if another follows soon
  void add(long micros, double value, boolean spot) throws IOException {
    if (micros != pendingSinceMicros) {
      flushPendingValues(micros, /* isOnlyReading= */ false);
    }
    pendingSinceMicros = micros;
    pendingIsSpotCheck = spot;
    pendingValues =
        pendingCount < pendingValues.length
            ? pendingValues
            : Arrays.copyOf(pendingValues, 2 * pendingCount);
    pendingValues[pendingCount++] = value;
    noteExtremes(micros, value);
  }

  /// Finds how many rows, starting at `from`, can be added in bulk with [#addAll]. Returns the
  /// first row at which the values cross a limit in either direction, or `to` if none does.
  ///
  /// Returns `from` (no rows) if the rows are so far apart that they are spot checks, or if the
  /// number of pending values isn't exactly one.
  ///
  /// @param index the position of this sign among the fields of `rows`
  int endOfRangeWithoutCrossing(EvenRows rows, int index, int from, int to) {
    return pendingCount != 1 || rows.stepMicros() > SPOT_CHECK_INTERVAL_MICROS
        ? from
        : above.firstCrossingRow(
            pendingValues[0],
            rows,
            index,
            from,
            below.firstCrossingRow(pendingValues[0], rows, index, from, to));
  }

  /// Adds a range of values in bulk. The range must have been chosen with
  /// [#endOfRangeWithoutCrossing].
  void addAll(ColumnSlice slice) throws IOException {
    // Adding the first value flushes the pending one. Every value of the slice except the last is
    // then known to last one step. The last value becomes the pending one.
    add(slice.micros(0), slice.values[0], /* spot= */ false);
    below.addAll(slice);
    nearlyBelow.addAll(slice);
    above.addAll(slice);
    for (int i = 0; i + 1 < slice.count && (oximetry != null || resting.length > 0); i++) {
      for (RestingRate check : resting) {
        check.add(slice.micros(i), slice.values[i], slice.stepMicros);
      }
      if (oximetry != null) {
        oximetry.add(slice.values[i], slice.stepMicros);
      }
    }
    observedMicros += slice.lastMicros() - pendingSinceMicros;
    pendingSinceMicros = slice.lastMicros();
    pendingValues[0] = slice.last();
    // The sparkline keeps a minimum and maximum for each period of time. If the slice ends within
    // the current period and sets no new overall extreme, its minimum and maximum are enough.
    // Otherwise, each value's time is needed.
    if (slice.min >= lowest
        && slice.max <= highest
        && sparklineExtremes.covers(pendingSinceMicros)) {
      sparklineExtremes.add(pendingSinceMicros, slice.min);
      sparklineExtremes.add(pendingSinceMicros, slice.max);
    } else {
      for (int i = 1; i < slice.count; i++) {
        noteExtremes(slice.micros(i), slice.values[i]);
      }
    }
  }

  private void noteExtremes(long micros, double value) {
    sparklineExtremes.add(micros, value);
    if (value < lowest) {
      lowest = value;
      lowestMicros = micros;
    }
    if (value > highest) {
      highest = value;
      highestMicros = micros;
    }
  }

  /// Records that a gap begins, or that the series ends.
  void interrupt(long micros) throws IOException {
    flushPendingValues(
        micros, /* isOnlyReading= */ observedMicros == 0 && micros == pendingSinceMicros);
    below.end();
    nearlyBelow.end();
    above.end();
    if (oximetry != null) {
      oximetry.interrupt();
    }
  }

  /// Records that the gap that has just begun consists of zero readings, which were dropped as "no
  /// signal".
  void addZeros(long fromMicros, long lengthMicros) {
    below.addZeros(fromMicros, lengthMicros);
    nearlyBelow.addZeros(fromMicros, lengthMicros);
    above.addZeros(fromMicros, lengthMicros);
  }

  /// Zero readings are dropped as "no signal", but they may have been real, and so may hide a more
  /// severe episode than was observed. Returns the worst such period. Call this after the series
  /// has ended.
  Optional<Report.Zeros> finishZeros() {
    return Stream.of(below, nearlyBelow, above)
        .flatMap(side -> side.finishZeros(observedMicros).stream())
        .max(Report.Zeros.WORST_LAST);
  }

  /// Passes on the pending values, which lasted until `micros`. The time after a spot check counts
  /// as observed, but adds nothing to an episode's duration.
  ///
  /// @param isOnlyReading whether the series so far covers no time at all, in which case its values
  ///   are judged like spot checks
  private void flushPendingValues(long micros, boolean isOnlyReading) throws IOException {
    long totalMicros = micros - pendingSinceMicros;
    boolean spot = pendingIsSpotCheck || totalMicros > SPOT_CHECK_INTERVAL_MICROS;
    for (int i = 0; i < pendingCount; i++) {
      // Divide the time equally. The first values each get one microsecond of the remainder.
      long length =
          pendingCount == 1
              ? totalMicros
              : totalMicros / pendingCount + (i < totalMicros % pendingCount ? 1 : 0);
      observedMicros += length;
      for (RestingRate check : resting) {
        check.add(pendingSinceMicros, pendingValues[i], length);
      }
      if (spot) {
        spotMicros += length;
        length = 0;
      }
      below.add(pendingSinceMicros, pendingValues[i], length, isOnlyReading || spot);
      nearlyBelow.add(pendingSinceMicros, pendingValues[i], length, isOnlyReading || spot);
      above.add(pendingSinceMicros, pendingValues[i], length, isOnlyReading || spot);
      if (oximetry != null && !spot) {
        oximetry.add(pendingValues[i], length);
      }
    }
    pendingCount = 0;
  }

  /// Returns the statistics of the vital sign. Call this after its series has ended. Durations
  /// beyond the limits are omitted if spot checks account for more than half of the observed time.
  ///
  /// @param values the general statistics of the values, which are passed on to the result
  /// @param trend the slope of the values' least-squares line, per hour
  /// @param offScale the number of cells with an off-scale reading or an alarm, such as `LO`
  /// @param lapses where the vital sign has no usable values
  /// @param detailed whether to include the extremes and the full list of worst episodes. To limit
  ///   its size, a report includes these only for the first vital signs in it
  Report.Sign statistics(
      Report.Channel values,
      long gaps,
      double gapSeconds,
      Optional<Double> trend,
      long offScale,
      Optional<Report.Lapses> lapses,
      boolean detailed) {
    boolean hasDurations = 2 * spotMicros <= observedMicros;
    Optional<Oximetry> saturation =
        observedMicros > 0 && hasDurations ? Optional.ofNullable(oximetry) : Optional.empty();
    // The last two figures count the drops in SpO2 of 3 and of 4 points, per hour.
    var burden =
        new Report.Burden(
            observedMicros / 1e6,
            column.low(),
            hasDurations ? below.minutes() : Optional.empty(),
            hasDurations ? below.area() : Optional.empty(),
            column.high(),
            hasDurations ? above.minutes() : Optional.empty(),
            hasDurations ? above.area() : Optional.empty(),
            saturation.flatMap(one -> one.desaturationIndex(3)),
            saturation.flatMap(one -> one.desaturationIndex(4)));
    // `lowest <= highest` is true once there has been any value.
    boolean extremes = detailed && lowest <= highest;
    return new Report.Sign(
        values,
        gaps,
        gapSeconds,
        below.episodes() + above.episodes(),
        /* below= */ below.values(),
        /* above= */ above.values(),
        trend,
        observedMicros > 0 ? Optional.of(burden) : Optional.empty(),
        extremes ? Optional.of(timeline.point(lowest, lowestMicros)) : Optional.empty(),
        extremes ? Optional.of(timeline.point(highest, highestMicros)) : Optional.empty(),
        worst(detailed ? Integer.MAX_VALUE : 1),
        offScale,
        saturation.map(one -> one.statistics(detailed)),
        lapses,
        /* spotChecks= */ hasDurations ? Optional.empty() : Optional.of(true),
        extremes && column.hasLimits()
            ? Optional.of(sparklineExtremes.sparkline(column.name()))
            : Optional.empty());
  }

  /// Returns up to `maxPerLimit` low episodes and as many high ones, worst first. If all episodes
  /// below the limit are mild, the worst `nearlyBelow` episode heads the low ones. One period found
  /// by the `resting` checks competes with the high ones.
  private List<Report.Episode> worst(int maxPerLimit) {
    boolean mild = below.worst().stream().allMatch(episode -> episode.severity() == Severity.MILD);
    Stream<Report.Episode> low =
        Stream.concat(nearlyBelow.worst().stream().limit(mild ? 1 : 0), below.worst().stream());
    Stream<Report.Episode> high =
        Stream.concat(
                Stream.of(resting).flatMap(check -> check.finish().stream()).limit(1),
                above.worst().stream())
            .sorted(Report.Episode.WORST_FIRST);
    return Stream.concat(low.limit(maxPerLimit), high.limit(maxPerLimit))
        .sorted(Report.Episode.WORST_FIRST)
        .toList();
  }
}
