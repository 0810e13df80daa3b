package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Tracks the periods in which one vital sign is beyond its lower or its upper limit. It writes
/// each such *episode* to the results unless it is too short, sums the durations and areas of all
/// episodes, and keeps the worst ones. The *area* is the distance beyond the limit multiplied by
/// the time in minutes. Not thread-safe.
///
/// An episode ends at a gap in the data, or at a value within the limit. A *run* ends only at a
/// value within the limit, so it can contain several episodes.
///
/// An episode's severity comes from the sign's `Threshold`s. Each combines a level with a minimum
/// duration, such as an SpO2 below 80% for 60 seconds. That duration is measured over the whole
/// run.
final class Episodes {
  private static final double MINUTE_MICROS = 60e6;
  private static final int MAX_KEPT = 20;

  /// Many brief episodes can add up. Once their total time beyond a threshold reaches this multiple
  /// of the threshold's minimum duration, further episodes beyond it are rated at least moderate.
  private static final int TOTAL_DURATION_FACTOR = 5;

  /// The recording's result tables and analysis settings.
  private final SignTables tables;

  private final String person;

  /// The vital sign, with the limits that the analysis template sets for it.
  private final Column column;

  /// -1 for the lower limit, and 1 for the upper. For both, `side * (a - b) > 0` means that `a` is
  /// beyond `b`.
  private final int side;

  /// The limit, or NaN if the sign has none.
  private final double limit;

  /// Whether `limit` comes from the analysis template. It is false for an instance created by
  /// `nearlyBelow`, whose episodes are not written to the results.
  private final boolean isTemplateLimit;

  private final List<Threshold> thresholds;

  /// Holds, for each threshold, how long the values of the current run have been beyond it. A gap
  /// does not reset this.
  private final long[] beyondMicros;

  /// Holds, for each threshold, how long the values of the whole series were beyond it.
  private final long[] allBeyondMicros;

  private final List<Report.Episode> worst = new ArrayList<>();
  private final EpisodeZeros zeros;

  /// The number of episodes that were written to the results.
  private long episodes;

  // The totals of all episodes that have ended, including those that were too short to be written.
  private long allValues;
  private long allMicros;
  private double allArea;

  private boolean inRun;

  /// How long the values of the current run have been beyond the limit, excluding gaps and zero
  /// readings.
  private long seenMicros;

  /// Whether the current episode includes a spot check, whose duration is unknown.
  private boolean unknownLength;

  /// The number of values in the current episode, or 0 if no episode is in progress.
  private long count;

  // The remaining fields describe the current episode.
  // `fromMicros`, `toMicros` and `extremeMicros` are the times of its first, last and most extreme
  // value. `episodeMicros` is its duration.
  private long fromMicros;
  private long toMicros;
  private long episodeMicros;
  private double area;
  private double extreme;
  private long extremeMicros;
  private Severity severity = Severity.MILD;

  private Episodes(
      SignTables tables,
      String person,
      Column column,
      int side,
      Optional<Double> limit,
      boolean isTemplateLimit) {
    this.tables = tables;
    this.person = person;
    this.column = column;
    this.side = side;
    this.limit = limit.orElse(Double.NaN);
    this.isTemplateLimit = isTemplateLimit;
    // Keep only the thresholds that are at or beyond the limit.
    this.thresholds =
        Threshold.of(column, side, tables).stream()
            .filter(threshold -> side * (threshold.level() - this.limit) >= 0)
            .toList();
    this.beyondMicros = new long[thresholds.size()];
    this.allBeyondMicros = new long[thresholds.size()];
    this.zeros = new EpisodeZeros(thresholds, tables.timeline());
  }

  static Episodes below(SignTables tables, String person, Column column) {
    return new Episodes(
        tables, person, column, /* side= */ -1, column.low(), /* isTemplateLimit= */ true);
  }

  static Episodes above(SignTables tables, String person, Column column) {
    return new Episodes(
        tables, person, column, /* side= */ 1, column.high(), /* isTemplateLimit= */ true);
  }

  /// Creates a tracker for severity thresholds that lie above the template's lower limit, which
  /// `below` ignores. The highest such threshold serves as its limit. For example, an SpO2 of 91 is
  /// within a lower limit of 90, but already scores three points on the NEWS2 early warning score.
  static Episodes nearlyBelow(SignTables tables, String person, Column column) {
    Optional<Double> level =
        Threshold.of(column, -1, tables).stream()
            .map(Threshold::level)
            .filter(thresholdLevel -> thresholdLevel > column.low().orElseThrow())
            .max(Double::compare);
    return new Episodes(
        tables, person, column, /* side= */ -1, level, /* isTemplateLimit= */ false);
  }

  /// Adds a value that was measured at the time `micros`, and lasts for `lengthMicros`.
  ///
  /// @param isSpotCheck whether the value is an isolated measurement. Its duration is unknown, so
  ///   it reaches a threshold without lasting for the minimum duration
  void add(long micros, double value, long lengthMicros, boolean isSpotCheck) throws IOException {
    if (isBeyond(value)) {
      addBeyond(micros, value, lengthMicros, isSpotCheck);
    } else if (inRun) {
      end();
      zeros.endRun(seenMicros, beyondMicros);
      seenMicros = 0;
      Arrays.fill(beyondMicros, 0);
      inRun = false;
    }
  }

  private boolean isBeyond(double value) {
    return side * (value - limit) > 0;
  }

  /// Returns the first row in `from..to` whose value crosses the limit in either direction, or `to`
  /// if there is none. During a run, that is a value within the limit, and otherwise one beyond it.
  ///
  /// @param held the value just before these rows, which the caller has not added yet. If it
  ///   already crosses the limit, the result is `from`
  /// @param index the position of this sign's column in `rows`
  int firstCrossingRow(double held, EvenRows rows, int index, int from, int to) {
    if (isBeyond(held) != inRun) {
      return from;
    }
    // The rows store each value as an integer, multiplied by `EvenRows.SCALE`, so scale the limit
    // too. The margin of 0.5 keeps rounding from hiding a crossing. At worst, the method returns a
    // row too early. Without a limit (NaN), no row can cross it.
    double scaled = side * limit * EvenRows.SCALE;
    int row = Double.isNaN(limit) ? to : from;
    if (inRun) {
      while (row < to && side * rows.scaled(row, index) > scaled + 0.5) {
        row++;
      }
    } else {
      while (row < to
          && (side * rows.scaled(row, index) < scaled - 0.5 || !isBeyond(rows.value(row, index)))) {
        row++;
      }
    }
    return row;
  }

  /// Adds all values of the slice except the last, whose duration is not known yet.
  void addAll(ColumnSlice slice) throws IOException {
    if (inRun || isBeyond(slice.min) || isBeyond(slice.max)) {
      for (int i = 0; i + 1 < slice.count; i++) {
        add(slice.micros(i), slice.values[i], slice.stepMicros, /* isSpotCheck= */ false);
      }
    }
  }

  /// Records a period of zero readings that were dropped as "no signal". They start or continue a
  /// run, but affect no statistic, and are used only by `finishZeros`.
  void addZeros(long fromMicros, long lengthMicros) {
    zeros.add(fromMicros, lengthMicros);
    inRun = true;
  }

  /// Returns the worst period of zero readings that may hide a more severe episode than was
  /// observed. Call this after the series has ended.
  ///
  /// @param observedMicros the total time that the sign's values cover
  Optional<Report.Zeros> finishZeros(long observedMicros) {
    zeros.endRun(seenMicros, beyondMicros);
    // Suppose that the zeros were real readings, and test whether the total time beyond the limit,
    // or beyond one of the thresholds, would then be long enough to need a review.
    double micros = (double) (allMicros + zeros.totalZeroMicros());
    boolean totalNeedsReview =
        Report.Episode.isLongEnoughInTotal(
                micros / 1e6, micros / (observedMicros + zeros.totalZeroMicros()))
            || IntStream.range(0, thresholds.size())
                .anyMatch(i -> totalExceedsThreshold(i, zeros.zeroMicrosBeyond(i)));
    return zeros.finish(
        column.name(),
        worst.isEmpty() ? Severity.MILD : worst.getFirst().severity(),
        isTemplateLimit && totalNeedsReview);
  }

  /// Whether the series' total time beyond the threshold with this index, plus `moreMicros`, is at
  /// least `TOTAL_DURATION_FACTOR` times that threshold's minimum duration.
  private boolean totalExceedsThreshold(int threshold, long moreMicros) {
    return allBeyondMicros[threshold] + moreMicros
        >= TOTAL_DURATION_FACTOR * thresholds.get(threshold).seconds() * 1e6;
  }

  private void addBeyond(long micros, double value, long lengthMicros, boolean isSpotCheck) {
    double excess = side * (value - limit);
    inRun = true;
    if (count++ == 0) {
      fromMicros = micros;
    }
    if (count == 1 || side * (value - extreme) > 0) {
      extreme = value;
      extremeMicros = micros;
    }
    toMicros = micros;
    unknownLength |= isSpotCheck;
    episodeMicros += lengthMicros;
    seenMicros += lengthMicros;
    area += excess * (lengthMicros / MINUTE_MICROS);

    // A spot check beyond the template's limit is at least moderate. The thresholds may then raise
    // the severity, through either the total time beyond them or the time in this run.
    if (isSpotCheck && isTemplateLimit && severity == Severity.MILD) {
      severity = Severity.MODERATE;
    }
    for (int i = 0; i < beyondMicros.length; i++) {
      Threshold threshold = thresholds.get(i);
      if (side * (value - threshold.level()) <= 0) {
        continue;
      }
      beyondMicros[i] += lengthMicros;
      allBeyondMicros[i] += lengthMicros;
      if (isTemplateLimit && severity == Severity.MILD && totalExceedsThreshold(i, 0)) {
        severity = Severity.MODERATE;
      }
      if ((isSpotCheck || beyondMicros[i] >= threshold.seconds() * 1e6)
          && threshold.severity().compareTo(severity) > 0) {
        severity = threshold.severity();
      }
    }
  }

  /// Ends the current episode, if there is one. This doesn't end the run.
  void end() throws IOException {
    if (count == 0) {
      return;
    }
    // An episode is written if it lasted long enough, or may have because it includes a spot check.
    // If it consists only of spot checks, its duration and area are written as unknown (NaN).
    boolean written =
        isTemplateLimit && (unknownLength || episodeMicros / 1e6 >= tables.minEpisodeSeconds());
    if (written) {
      episodes++;
      tables
          .beginRow(tables.episodes(), person, column, fromMicros)
          .text(tables.timeline().text().apply(toMicros))
          .text(side < 0 ? "low" : "high")
          .number(count)
          .number(extreme)
          .number(unknownLength && episodeMicros == 0 ? Double.NaN : episodeMicros / 1e6)
          .number(unknownLength && episodeMicros == 0 ? Double.NaN : SignTables.rounded(area))
          .endRow();
    }
    // An episode that isn't written can still be among the worst, if it is more than mild.
    if (written || severity != Severity.MILD) {
      addToWorst();
    }
    allValues += count;
    allMicros += episodeMicros;
    allArea += area;
    count = 0;
    episodeMicros = 0;
    area = 0;
    unknownLength = false;
    severity = Severity.MILD;
  }

  private void addToWorst() {
    Timeline time = tables.timeline();
    worst.add(
        new Report.Episode(
            severity,
            side < 0,
            limit,
            time.seconds(fromMicros),
            episodeMicros / 1e6,
            SignTables.rounded(area),
            time.point(extreme, extremeMicros)));
    worst.sort(Report.Episode.WORST_FIRST);
    if (worst.size() > MAX_KEPT) {
      worst.removeLast();
    }
  }

  /// Returns the worst episodes, starting with the worst.
  List<Report.Episode> worst() {
    return worst;
  }

  long episodes() {
    return episodes;
  }

  /// Returns the number of values that were beyond the limit, in the episodes that have ended.
  long values() {
    return allValues;
  }

  Optional<Double> minutes() {
    return ifHasLimit(allMicros / MINUTE_MICROS);
  }

  Optional<Double> area() {
    return ifHasLimit(allArea);
  }

  private Optional<Double> ifHasLimit(double value) {
    return Double.isNaN(limit) ? Optional.empty() : Optional.of(SignTables.rounded(value));
  }
}
