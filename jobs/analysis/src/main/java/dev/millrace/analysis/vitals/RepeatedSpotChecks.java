package dev.millrace.analysis.vitals;

import java.util.stream.LongStream;

/// Recognizes a diary of manual measurements that are taken in groups (*sittings*), such as two
/// cuff readings every morning and evening. The usual interval of such a series is the time between
/// sittings, not between readings. Not thread-safe.
final class RepeatedSpotChecks {
  private static final long MAX_REPEAT_MICROS = 20 * 60_000_000L;

  /// Nobody repeats a measurement by hand this quickly, so such values come from a monitor.
  private static final long MONITOR_MICROS = 30_000_000L;

  /// The maximum number of repeats in one sitting. A vital sign that is measured more often in a
  /// row is being monitored.
  private static final int MAX_REPEATS = 4;

  private boolean isDiary;

  /// The number of readings in the current sitting after its first one. Counting stops at
  /// `MAX_REPEATS + 1`, which means that the series is being monitored until the next longer pause.
  private int repeats;

  /// Decides whether the series is a diary, based on the first intervals between its readings. An
  /// interval is *brief* if it could lie within a sitting (up to 20 minutes), and *long* if it
  /// could separate two sittings (over 90 minutes). A diary meets all of these conditions:
  ///
  /// - It has at least two long intervals, and they outnumber the intervals of medium length.
  /// - It has at least one brief interval for every four long ones, and at most `MAX_REPEATS` per
  ///   sitting on average.
  /// - Most brief intervals are too long to come from a monitor.
  void detect(long[] stepMicros) {
    long briefIntervals =
        LongStream.of(stepMicros).filter(step -> step <= MAX_REPEAT_MICROS).count();
    long longIntervals =
        LongStream.of(stepMicros)
            .filter(step -> step > SignLimitTracker.SPOT_CHECK_INTERVAL_MICROS)
            .count();
    long monitorIntervals =
        LongStream.of(stepMicros).filter(step -> step <= MONITOR_MICROS).count();
    isDiary =
        longIntervals >= 2
            && 2 * monitorIntervals < briefIntervals
            && 4 * briefIntervals >= longIntervals
            && briefIntervals <= MAX_REPEATS * (longIntervals + 1)
            && 2 * longIntervals > stepMicros.length - briefIntervals;
  }

  /// Records the interval before the next reading.
  void add(long stepMicros) {
    repeats = isDiary && stepMicros <= MAX_REPEAT_MICROS ? Math.min(repeats, MAX_REPEATS) + 1 : 0;
  }

  /// Whether the current readings belong to a diary, as opposed to continuous monitoring.
  boolean isInDiary() {
    return isDiary && repeats <= MAX_REPEATS;
  }

  /// Whether an interval is short enough to lie within one sitting.
  boolean isRepeat(long stepMicros) {
    return isInDiary() && stepMicros <= MAX_REPEAT_MICROS;
  }
}
