package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.template.Column;
import dev.millrace.analysis.template.Template;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Finds the long periods in which one person's vital sign has no usable value, and the cells that
/// have text in place of a value. Times are in microseconds. Not thread-safe.
///
/// At most one period is reported, and it comes from one of two sources:
///
/// - The longest *gap*, in which values were missing although the sign's usual interval called for
///   them (see `addGap`).
/// - Failing that, the longest *step*, which is the time between two consecutive values. This
///   catches a sign that was monitored continuously at first, and measured only rarely later.
final class DataGaps {
  private static final long MINUTE = 60_000_000;
  private static final long LONG_GAP = 10 * MINUTE;
  private static final long LONG_GAP_IF_INTERMITTENT = 60 * MINUTE;

  /// The gap allowed in daily life, where a watch is taken off to be charged.
  private static final long LONG_GAP_OF_DAILY_LIFE = 240 * MINUTE;

  /// A vital sign with `MONITORED_STEPS` consecutive intervals of at most this length was monitored
  /// continuously, rather than measured by hand on ward rounds.
  private static final long MONITORED_STEP = 5 * MINUTE;

  private static final int MONITORED_STEPS = 5;

  /// The longest acceptable interval between values of a sign that was monitored continuously. It
  /// allows for a change to hourly measurements, one of which may be late.
  private static final long MAX_MONITORED_INTERVAL = 90 * MINUTE;

  private static final int MAX_OFF_SCALE_TEXTS = 5;

  private record Span(long from, long to) {
    static final Span NONE = new Span(0, 0);

    long length() {
      return to - from;
    }

    Span orLonger(long start, long end) {
      return end - start > length() ? new Span(start, end) : this;
    }
  }

  private final SignTables tables;
  private final Column column;
  private final Timeline timeline;

  /// Whether the sign may be measured only occasionally, as a cuff pressure or a temperature is.
  private final boolean intermittent;

  /// Whether the sign has a normal range, with a lower limit, an upper limit or both.
  private final boolean hasLimits;

  private final boolean temperature;

  /// Gaps up to this length are not reported. It is the configured gap length if there is one, and
  /// otherwise 0, except for recordings of daily life.
  private final double allowedMicros;

  // A `Report.Quote` holds a cell's text, the number of such cells, and the time of the first.
  private final Map<String, Report.Quote> offScaleTexts = new LinkedHashMap<>();
  private Optional<Report.Quote> unreadable = Optional.empty();
  private Optional<Report.Point> abnormalValueBeforeGap = Optional.empty();
  private Span longestGap = Span.NONE;
  private Span longestStep = Span.NONE;

  /// The number of consecutive intervals of at most `MONITORED_STEP`. Once it reaches
  /// `MONITORED_STEPS`, it stays there, and the sign counts as continuously monitored.
  private int shortSteps;

  DataGaps(SignTables tables, Column column, boolean intermittent) {
    this.tables = tables;
    this.column = column;
    this.timeline = tables.timeline();
    this.intermittent = intermittent;
    this.hasLimits = column.hasLimits();
    this.temperature = column.news2().equals(Optional.of(Column.Parameter.TEMPERATURE));
    this.allowedMicros =
        tables.gapSeconds().isPresent()
            ? tables.gapSeconds().get() * 1e6
            : tables.setting() == Template.Setting.DAILY_LIFE ? LONG_GAP_OF_DAILY_LIFE : 0;
  }

  /// Records a cell that reports a value beyond the device's scale or an alarm, such as `LO` or
  /// `ASYSTOLE`.
  void addOffScaleText(long micros, String text) {
    if (offScaleTexts.size() < MAX_OFF_SCALE_TEXTS || offScaleTexts.containsKey(text)) {
      offScaleTexts.put(text, counted(Optional.ofNullable(offScaleTexts.get(text)), micros, text));
    }
  }

  /// Records a cell that is not a number, if the vital sign has limits. Unless the sign is
  /// intermittent, a text without digits is ignored here. It is taken for a monitor's message, such
  /// as `probe off`, and counts only as a gap.
  void addUnreadableCell(long micros, String text) {
    if (hasLimits && (intermittent || text.chars().anyMatch(Character::isDigit))) {
      unreadable = Optional.of(counted(unreadable, micros, text));
    }
  }

  /// Adds one cell to the count of the quote `before`, or starts a new quote with this cell.
  private Report.Quote counted(Optional<Report.Quote> before, long micros, String text) {
    return before
        .map(first -> new Report.Quote(first.text(), first.cells() + 1, first.first()))
        .orElseGet(() ->
            new Report.Quote(
                ChartedTexts.excerpt(text),
                /* cells= */ 1,
                timeline.point(/* value= */ 0, micros)));
  }

  /// Notes the times of two consecutive values.
  void addInterval(long from, long to) {
    longestStep = longestStep.orLonger(from, to);
    if (to > from && shortSteps < MONITORED_STEPS) {
      shortSteps = to - from <= MONITORED_STEP ? shortSteps + 1 : 0;
    }
  }

  /// Records the last value before a period without values, if that period may hide a severe
  /// episode. The test assumes that the value persisted for the period, up to five minutes, and
  /// asks whether it would then reach a severity `Threshold`. For example, with the threshold "SpO2
  /// below 80% for 60 seconds", an SpO2 of 75% before a two-minute gap is recorded. Only the first
  /// such value is kept.
  ///
  /// @param unseenMicros the time from that value to the next one, or `Long.MAX_VALUE` if it is the
  ///   last value
  void addValueBeforeGap(long micros, double value, long unseenMicros) {
    if (abnormalValueBeforeGap.isEmpty()
        && Threshold.isReached(
            column, tables, value, Math.min(unseenMicros, MONITORED_STEP) / 1e6)) {
      abnormalValueBeforeGap = Optional.of(timeline.point(value, micros));
    }
  }

  /// Records a gap if it meets both of these conditions:
  ///
  /// - It lasts at least 10 minutes. For an intermittent sign whose values are usually more than 2
  ///   minutes apart, it must last an hour.
  /// - It is longer than 2.5 usual intervals, so that a skipped measurement is tolerated. This
  ///   condition is waived if `dropped` is true.
  ///
  /// @param intervalMicros the usual interval between the sign's values
  /// @param dropped whether the gap contains a value that was recorded, but discarded as invalid
  void addGap(long from, long to, long intervalMicros, boolean dropped) {
    long minGapMicros =
        intermittent && intervalMicros > 2 * MINUTE ? LONG_GAP_IF_INTERMITTENT : LONG_GAP;
    if (to - from >= minGapMicros && (dropped || to - from > 2.5 * intervalMicros)) {
      longestGap = longestGap.orLonger(from, to);
    }
  }

  /// Returns the gaps and unusable cells that were found, or empty if there is nothing to report.
  /// If a continuously monitored sign has no gap, an interval longer than `MAX_MONITORED_INTERVAL`
  /// is reported as one. No gap is reported for a temperature, or for a sign without limits.
  ///
  /// @param lastMicros the time of the person's last row
  /// @param detailed whether to list up to `MAX_OFF_SCALE_TEXTS` off-scale texts, instead of only
  ///   the first. To keep the report small, only its first vital signs get full lists
  Optional<Report.Lapses> finish(long lastMicros, boolean detailed) {
    boolean slowed = shortSteps == MONITORED_STEPS && longestStep.length() > MAX_MONITORED_INTERVAL;
    Span longest = slowed && longestGap.length() == 0 ? longestStep : longestGap;
    Optional<Report.Stretch> stretch =
        hasLimits && !temperature && longest.length() > allowedMicros
            ? Optional.of(timeline.stretch(longest.from(), longest.to(), lastMicros))
            : Optional.empty();
    return stretch.isEmpty()
            && unreadable.isEmpty()
            && offScaleTexts.isEmpty()
            && abnormalValueBeforeGap.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Report.Lapses(
                stretch,
                unreadable,
                offScaleTexts.values().stream().limit(detailed ? MAX_OFF_SCALE_TEXTS : 1).toList(),
                abnormalValueBeforeGap));
  }
}
