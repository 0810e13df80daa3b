package dev.millrace.analysis.clock;

import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.DateText;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.TimeFormat;
import dev.millrace.tables.UnreadableTableException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Determines the time of each row of a table, in microseconds. The input is a *stamp*, which is
/// the value that [TimeParser] parsed from one time cell. This class resolves what depends on
/// earlier rows, such as passing midnight or the end of daylight saving time, so rows must be
/// passed in file order. If the order is ambiguous, it asks the user by throwing
/// [AmbiguousFileException]. Not thread-safe.
///
/// A stamp holds the cell's microseconds shifted left by one bit. For a date, the low bit is set if
/// the text had a UTC offset.
///
/// Elapsed times count from 0, unless the table states its start. Dates count from 1970. A date
/// without an offset is read in the [RowClock]'s zone. If that gives neither a zone nor UTC, the
/// date is treated as UTC, and is later written without a zone again.
///
/// A table may interleave several *series*, such as the rows of different persons. The order of the
/// rows is followed separately for each series. A *step* is the time from one of its rows to the
/// next, and is negative if the time goes back.
public final class TimeReader {
  /// Stands for a missing or invalid time.
  private static final long NONE = DateText.NONE;

  private static final long MINUTE = 60_000_000;
  private static final long HOUR = 60 * MINUTE;

  /// A backward step of up to this length is treated as a repeated row, not as a clock change.
  private static final long MAX_REPEAT_MICROS = 5 * MINUTE;

  private static final int MAX_SERIES = 100_000;
  private static final List<String> ZONES_WITH_SUMMER_TIME =
      List.of(
          "Europe/Berlin",
          "Europe/London",
          "Europe/Helsinki",
          "America/New_York",
          "Australia/Sydney",
          "Pacific/Auckland");

  private final String file;
  private final TimeFormat format;
  private final RowClock clock;
  private final Optional<ZoneId> zone;

  /// The time from which elapsed times count, or `NONE` if the table has no stated start or its
  /// times are not elapsed times.
  private final long originMicros;

  private final Map<Object, SeriesState> states = new HashMap<>();
  private Object lastSeries = "";
  private SeriesState current = new SeriesState();

  /// Whether the table's dates have a time zone or offset, or null before the first date. A later
  /// date that differs in this respect is invalid.
  private @Nullable Boolean zoned;

  /// The last time of one series, its last non-zero step, and its row count (used with `ROWS`).
  private static final class SeriesState {
    long last = NONE;
    long step;
    long rows;
  }

  public TimeReader(String file, RowClock clock) {
    var parser = new TimeParser(clock);
    this.file = file;
    this.clock = clock;
    this.format = parser.format();
    this.zone = clock.zone().map(ZoneId::of);
    this.originMicros =
        format.kind() == TimeFormat.Kind.ELAPSED && clock.start().isPresent()
            ? resolveDate(parser.parseDate(clock.start().get()), new SeriesState(), /* line= */ 0)
            : NONE;
  }

  /// Returns a writer for the times that were read. It writes dates if the times are tied to a
  /// calendar, and otherwise elapsed seconds. If the table's dates had no zone, neither do the
  /// written ones.
  public TimeWriter writer() {
    boolean calendar =
        originMicros != NONE
            || format.kind() == TimeFormat.Kind.EPOCH
            || format.kind() == TimeFormat.Kind.DATE;
    return new TimeWriter(
        calendar,
        zoned == null || zoned ? zone.or(() -> Optional.of(ZoneOffset.UTC)) : Optional.empty());
  }

  /// Records that a row was skipped. If times are derived by counting rows, the row still occupies
  /// one sample interval.
  public void skip() {
    current.rows++;
  }

  /// Returns the time of the next row of a series, or [DateText#NONE] if it is invalid.
  ///
  /// @param series a key that is equal for the rows that have the same person, channel and key
  ///   columns (such as the device), as far as the table has these columns
  /// @param line the row's line number, for use in a question to the user
  /// @throws AmbiguousFileException if the order of the rows does not determine the day or the hour
  public long read(long stamp, Object series, long line) {
    if (stamp == NONE) {
      return NONE;
    }
    // With `ROWS`, the table has no times, and each row is the next sample. With `INTERVALS`, the
    // cell's value (`stamp >> 1`) is the time since the series' previous row, and must be positive
    // and at most an hour. With `TIMES`, each row has its own time.
    long time =
        switch (clock.basis()) {
          case ROWS -> Math.round(state(series).rows++ * 1e6 / clock.perSecond());
          case INTERVALS ->
              stamp <= 0 || (stamp >> 1) > HOUR
                  ? NONE
                  : recordTime(state(series), Math.max(0, state(series).last) + (stamp >> 1));
          case TIMES ->
              switch (format.kind()) {
                case ELAPSED, EPOCH -> stamp >> 1;
                case TIME_OF_DAY, DATE -> inOrder(stamp, state(series), line);
              };
        };
    return time == NONE || originMicros == NONE ? time : originMicros + time;
  }

  /// Resolves a date or a time of day, which may depend on the series' earlier rows, and records it
  /// as the series' last time.
  private long inOrder(long stamp, SeriesState state, long line) {
    return recordTime(
        state,
        format.kind() == TimeFormat.Kind.DATE
            ? resolveDate(stamp, state, line)
            : timeOfDay(stamp >> 1, state, line));
  }

  private SeriesState state(Object series) {
    if (!series.equals(lastSeries)) {
      if (states.size() > MAX_SERIES) {
        throw new UnreadableTableException(
            file, "it has too many persons and channels", "split the file");
      }

      current = states.computeIfAbsent(series, _ -> new SeriesState());
    }
    lastSeries = series;
    return current;
  }

  private static long recordTime(SeriesState state, long time) {
    if (time != NONE) {
      state.step = state.last == NONE || time == state.last ? state.step : time - state.last;
      state.last = time;
    }
    return time;
  }

  /// Infers the day of a time that has no date from the order of the rows. The first row is on day
  /// 0.
  ///
  /// Unless the format states the row order, the step from the previous row decides:
  ///
  /// - A step back of more than 12 hours means that midnight has passed, as from 23:59 to 00:01.
  /// - A step back of up to five minutes is a repeated row.
  /// - A step back of up to an hour is a clock change, provided that the previous step was forward
  ///   and at most a minute long.
  ///
  /// The user is asked about any other step back, and about a step forward of more than 12 hours
  /// that follows a step back.
  private long timeOfDay(long time, SeriesState state, long line) {

    long day = DateText.DAY_MICROS;
    // No day is added to a time of 24:00 or more, to the first row, or if all rows are of one day.
    if (time >= day || state.last == NONE || format == TimeFormat.TIME_OF_DAY_UNORDERED) {
      return time;
    }
    // With a stated order, choose the nearest day that keeps the rows in that order, tolerating a
    // step of `MAX_REPEAT_MICROS` in the wrong direction.
    if (format == TimeFormat.TIME_OF_DAY_NEWEST_FIRST) {
      return time + Math.floorDiv(state.last + MAX_REPEAT_MICROS - time, day) * day;
    }
    if (format == TimeFormat.TIME_OF_DAY_OLDEST_FIRST) {
      return time + Math.ceilDiv(state.last - MAX_REPEAT_MICROS - time, day) * day;
    }
    // Choose the earliest day on which the time is at most 12 hours before the previous row.
    long next = time + Math.max(0, Math.ceilDiv(state.last - day / 2 - time, day)) * day;
    long step = next - state.last;
    boolean setBack = step >= -HOUR && state.step > 0 && state.step <= MINUTE;
    if ((step < -MAX_REPEAT_MICROS && !setBack) || (step > day / 2 && state.step < 0)) {
      throw new AmbiguousFileException(
          file,
          List.of(
              new FormatQuestion(
                  "clock.format",
                  "line %s has '%s' without a date, and the order of the rows does not show its day"
                      .formatted(line, LocalTime.ofNanoOfDay(time * 1000)),
                  List.of(
                      new FormatQuestion.Choice(
                          TimeFormat.TIME_OF_DAY_OLDEST_FIRST.word(),
                          "each step back begins a new day"),
                      new FormatQuestion.Choice(
                          TimeFormat.TIME_OF_DAY_NEWEST_FIRST.word(), "the rows go back in time"),
                      new FormatQuestion.Choice(
                          TimeFormat.TIME_OF_DAY_UNORDERED.word(), "all rows are of one day")))));
    }
    return next;
  }

  /// Converts the stamp of a date to microseconds since 1970. Returns `NONE` if the date is
  /// invalid.
  private long resolveDate(long stamp, SeriesState state, long line) {
    // If the text had a UTC offset, the parser has already converted it to UTC.
    boolean inUtc = (stamp & 1) == 1 || clock.utc();
    boolean absolute = inUtc || zone.isPresent();
    if (zoned == null) {
      zoned = absolute;
    }
    if (zoned != absolute) {
      return NONE;
    }
    long time = stamp >> 1;
    if (inUtc) {
      return time;
    }
    return zone.isPresent()
        ? inZone(local(time), zone.get(), state)
        : withoutZone(time, state, line);
  }

  private static LocalDateTime local(long micros) {
    return LocalDateTime.ofInstant(Instant.EPOCH.plus(micros, ChronoUnit.MICROS), ZoneOffset.UTC);
  }

  private static long micros(LocalDateTime local, ZoneOffset offset) {
    return local.toEpochSecond(offset) * 1_000_000 + local.get(ChronoField.MICRO_OF_SECOND);
  }

  /// Converts a local time to UTC. When daylight saving time ends, an hour of local times occurs
  /// twice, and the order of the rows decides which occurrence is meant. A time that is skipped
  /// when daylight saving time begins is invalid.
  ///
  /// For example, if 03:00 is set back to 02:00 and the rows read 02:40, 02:55, 02:10 and 02:25,
  /// the step back shows that the last two belong to the second occurrence of that hour.
  private static long inZone(LocalDateTime local, ZoneId zone, SeriesState state) {
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    if (change == null) {
      return micros(local, zone.getRules().getOffset(local));
    }
    if (change.isGap()) {
      return NONE;
    }
    // The local time occurs twice: at `early`, before the clock change, and at `late`, after it.
    long early = micros(local, change.getOffsetBefore());
    long late = micros(local, change.getOffsetAfter());
    if (state.last == NONE) {
      return early;
    }
    long transitionMicros = change.toEpochSecond() * 1_000_000;
    long overlapMicros = late - early;
    // The file lists its newest rows first if any of these holds:
    // - The last step went back further than a repeated row would.
    // - The last step went back, and the previous row is later than both `early` and `late`.
    // - The previous row is later than both occurrences of the repeated hour.
    boolean newestFirst =
        state.step < -MAX_REPEAT_MICROS
            || (state.step < 0 && state.last > late)
            || state.last >= transitionMicros + overlapMicros;
    boolean passedTransition =
        newestFirst ? state.last < transitionMicros : state.last >= transitionMicros;
    long back = newestFirst ? late - state.last : state.last - early;
    // In file order, the second occurrence is `late`, or `early` if the newest rows come first.
    // `back` is how far the first occurrence would step against the file's direction. The second
    // occurrence is chosen if any of these holds:
    // - The rows have already passed the clock change.
    // - `back` is too large for a repeated row.
    // - The time repeats although rows are at least an hour apart, as in 01:00, 02:00, 02:00.
    boolean isSecondOccurrence =
        passedTransition
            || back > MAX_REPEAT_MICROS
            || (back == 0 && Math.abs(state.step) >= overlapMicros);
    return isSecondOccurrence == newestFirst ? early : late;
  }

  /// Returns the time unchanged, unless the clock appears to have been set back at the end of
  /// daylight saving time. In that case, asks the user for the time zone.
  private long withoutZone(long time, SeriesState state, long line) {

    long back = state.last == NONE ? 0 : state.last - time;
    // Look for a step back of 30 to 60 minutes after a step forward, to a local time that occurs
    // twice in one of the common zones.
    if (back >= HOUR / 2 && back < HOUR && state.step > 0) {
      LocalDateTime local = local(time);
      for (String name : ZONES_WITH_SUMMER_TIME) {
        if (ZoneId.of(name).getRules().getValidOffsets(local).size() > 1) {
          throw new AmbiguousFileException(
              file,
              List.of(
                  new FormatQuestion(
                      "clock.zone",
                      "line %s goes back to %s, as at the end of daylight saving time, and the time zone is not known"
                          .formatted(line, local),
                      List.of(
                          new FormatQuestion.Choice(name, "or the zone in which it was recorded"),
                          new FormatQuestion.Choice("UTC", "the clock was not changed")))));
        }
      }
    }
    return time;
  }
}
