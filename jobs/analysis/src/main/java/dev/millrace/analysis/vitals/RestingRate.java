package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.operation.CohortOperations.Severity;
import java.util.List;
import java.util.Optional;

/// Finds the longest period in which a heart rate or respiratory rate never comes down to a resting
/// level. Not thread-safe.
///
/// For recordings of daily life, the alarm limits are high enough to allow for exercise. Exercise
/// doesn't last for many hours, however, so a rate that stays raised for that long is reported even
/// if it is within the limits. Rest is judged by half-hour means, so that one false low reading
/// doesn't count as rest.
final class RestingRate {
  private static final long HOUR_MICROS = 3_600_000_000L;
  private static final long WINDOW_MICROS = HOUR_MICROS / 2;

  /// A gap in the data that is longer than this ends the elevated period, because the person may
  /// have rested during it.
  private static final long MAX_GAP_MICROS = 4 * HOUR_MICROS;

  private final double restingLevel;

  /// An elevated period is reported once its values cover at least this much time.
  private final long allowedMicros;

  private final Timeline timeline;

  /// The half hour of values that is being collected.
  private Span window = new Span();

  /// The consecutive earlier windows whose means were above the resting level.
  private Span elevated = new Span();

  private Optional<Report.Episode> longest = Optional.empty();

  /// When the latest value stops being current, or `Long.MAX_VALUE` before the first value.
  private long endMicros = Long.MAX_VALUE;

  /// Accumulates consecutive values, and the area between them and the resting level.
  private static final class Span {
    long fromMicros;

    /// The time that the values cover, without the gaps between them.
    long observedMicros;

    /// The sum of (value − resting level) × microseconds. Values below the level reduce it.
    double excess;

    double highest;
    long highestMicros;

    void add(long startMicros, long lengthMicros, double area, double peak, long peakMicros) {
      fromMicros = observedMicros == 0 ? startMicros : fromMicros;
      observedMicros += lengthMicros;
      excess += area;
      if (peak > highest) {
        highest = peak;
        highestMicros = peakMicros;
      }
    }
  }

  private RestingRate(double restingLevel, int hours, Timeline timeline) {
    this.restingLevel = Math.rint(restingLevel);
    this.allowedMicros = hours * HOUR_MICROS;
    this.timeline = timeline;
  }

  /// Returns the checks for a column. Only heart rate and respiratory rate are checked, and only in
  /// recordings of daily life. For example, a heart rate must not stay above 100 for 8 hours, or
  /// above 120 for 4 hours. A template with a higher limit than `daily-life`, such as one for
  /// children, raises these levels in proportion.
  static List<RestingRate> of(Column column, SignTables tables) {
    // `news2` says which vital sign the column provides for the NEWS2 early warning score.
    boolean pulse = column.news2().equals(Optional.of(Column.Parameter.PULSE));
    if (tables.setting() != Template.Setting.DAILY_LIFE
        || column.high().isEmpty()
        || !(pulse || column.news2().equals(Optional.of(Column.Parameter.RESPIRATION)))) {
      return List.of();
    }
    // 140 beats and 40 breaths per minute are the upper limits in the `daily-life` template.
    double scale = Math.max(1, column.high().get() / (pulse ? 140 : 40));
    return List.of(
        new RestingRate(scale * (pulse ? 100 : 24), /* hours= */ 8, tables.timeline()),
        new RestingRate(scale * (pulse ? 120 : 30), /* hours= */ 4, tables.timeline()));
  }

  /// Adds a value that was measured at `micros`, and remains current for `lengthMicros`. At most
  /// `SPOT_CHECK_INTERVAL_MICROS` of that time counts as observed, so that one occasional
  /// measurement doesn't stand for a long period.
  void add(long micros, double value, long lengthMicros) {
    if (micros - MAX_GAP_MICROS > endMicros) {
      endWindow();
      elevated = new Span();
    }
    long observed = Math.min(lengthMicros, SignLimitTracker.SPOT_CHECK_INTERVAL_MICROS);
    window.add(micros, observed, (value - restingLevel) * observed, value, micros);
    endMicros = micros + lengthMicros;
    if (window.observedMicros >= WINDOW_MICROS) {
      endWindow();
    }
  }

  /// Ends the current half-hour window. A positive `excess` means that its mean was above the
  /// resting level, so it extends the elevated period. Otherwise the person rested, which ends that
  /// period.
  private void endWindow() {
    if (window.excess > 0) {
      elevated.add(
          window.fromMicros,
          window.observedMicros,
          window.excess,
          window.highest,
          window.highestMicros);
      // The reported duration includes gaps, but only observed time counts towards the threshold.
      // The reported area is in the rate's unit times minutes, hence the division by 60e6.
      double seconds = Math.max(elevated.observedMicros, endMicros - elevated.fromMicros) / 1e6;
      if (elevated.observedMicros >= allowedMicros
          && seconds > longest.map(Report.Episode::seconds).orElse(0.0)) {
        longest =
            Optional.of(
                new Report.Episode(
                    Severity.MODERATE,
                    /* low= */ false,
                    restingLevel,
                    timeline.seconds(elevated.fromMicros),
                    seconds,
                    SignTables.rounded(elevated.excess / 60e6),
                    timeline.point(elevated.highest, elevated.highestMicros)));
      }
    } else {
      elevated = new Span();
    }
    window = new Span();
  }

  /// Returns the longest time without rest, if it is too long to be exercise.
  Optional<Report.Episode> finish() {
    endWindow();
    return longest;
  }
}
