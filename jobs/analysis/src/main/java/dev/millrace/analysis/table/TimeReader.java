package dev.millrace.analysis.table;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.CsvWriter;
import dev.millrace.analysis.template.Doubt;
import dev.millrace.analysis.template.OpenDoubts;
import dev.millrace.analysis.template.TimeFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.time.zone.ZoneOffsetTransition;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Turns the times of rows into microseconds, in the order of the file. Not thread-safe.
///
/// Elapsed times count from 0, and dates from 1970. A date without a zone is counted as if it were
/// in UTC, and is written without a zone again.
final class TimeReader {
  /// Stands for a text that is not a time.
  static final long NONE = Long.MIN_VALUE;

  private static final long MINUTE = 60_000_000;
  private static final long HOUR = 60 * MINUTE;

  /// A step back of up to this is a repeated row, and not the change of the clock.
  private static final long REPEAT = 5 * MINUTE;

  /// About 8,000 years.
  private static final double MOST_MICROS = 2.5e17;

  private static final LocalDateTime SPREADSHEET_EPOCH = LocalDate.of(1899, 12, 30).atStartOfDay();
  private static final int MOST_SERIES = 100_000;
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
  private final Optional<DateTimeFormatter> pattern;
  private final Optional<ZoneId> zone;
  private final boolean utc;
  private final char mark;
  private final Map<String, Course> courses = new HashMap<>();
  private @Nullable Boolean zoned;
  private long writtenMinute = NONE;
  private char[] written = {};
  private int secondsAt;

  /// The last time of one series, and the last step that was not 0.
  private static final class Course {
    long last = NONE;
    long step;
  }

  /// @param utc whether times without an offset are in UTC, whatever the zone is
  TimeReader(String file, String format, Optional<String> zone, boolean utc, char mark) {
    this.utc = utc;
    this.file = file;
    this.format = TimeFormat.of(format).orElse(TimeFormat.YEAR_FIRST);
    this.pattern =
        TimeFormat.of(format).isPresent() ? Optional.empty() : Optional.of(strict(format));
    this.zone = zone.map(ZoneId::of);
    this.mark = mark;
  }

  private static DateTimeFormatter strict(String pattern) {
    return new DateTimeFormatterBuilder()
        .parseCaseInsensitive()
        .appendPattern(pattern)
        .parseDefaulting(ChronoField.ERA, 1)
        .toFormatter(Locale.ENGLISH)
        .withResolverStyle(ResolverStyle.STRICT);
  }

  boolean hasCalendar() {
    return switch (format) {
      case MILLISECONDS,
          SECONDS,
          MINUTES,
          HOURS,
          MINUTES_AND_SECONDS,
          TIME_OF_DAY,
          TIME_OF_DAY_OLDEST_FIRST,
          TIME_OF_DAY_NEWEST_FIRST,
          TIME_OF_DAY_UNORDERED ->
          false;
      case EPOCH_MILLISECONDS,
          EPOCH_SECONDS,
          SPREADSHEET_DAYS,
          YEAR_FIRST,
          DAY_FIRST,
          MONTH_FIRST ->
          true;
    };
  }

  /// Reads the time of the next row of a series: a person, or one channel of a person.
  ///
  /// @throws OpenDoubts when summer time seems to end, and no zone is known
  long read(String text, String series, long line) {
    return switch (format) {
      case MILLISECONDS, EPOCH_MILLISECONDS -> scaled(text, 1000);
      case SECONDS, EPOCH_SECONDS -> scaled(text, 1_000_000);
      case MINUTES -> scaled(text, MINUTE);
      case HOURS -> scaled(text, HOUR);
      case MINUTES_AND_SECONDS -> {
        long micros = DateText.minutesAndSeconds(text);
        yield micros < 0 ? NONE : micros;
      }
      case SPREADSHEET_DAYS,
          TIME_OF_DAY,
          TIME_OF_DAY_OLDEST_FIRST,
          TIME_OF_DAY_NEWEST_FIRST,
          TIME_OF_DAY_UNORDERED,
          YEAR_FIRST,
          DAY_FIRST,
          MONTH_FIRST ->
          following(text, series, line);
    };
  }

  private long scaled(String text, long unit) {
    double micros = Numbers.parse(text, mark) * unit;
    return Math.abs(micros) < MOST_MICROS ? Math.round(micros) : NONE;
  }

  private long following(String text, String series, long line) {
    if (courses.size() > MOST_SERIES) {
      throw new BadRecording(file, "it has too many persons and channels", "split the file");
    }
    Course course = courses.computeIfAbsent(series, _ -> new Course());
    long time = hasCalendar() ? date(text, course, line) : timeOfDay(text, course, line);
    if (time != NONE) {
      course.step = course.last == NONE || time == course.last ? course.step : time - course.last;
      course.last = time;
    }
    return time;
  }

  /// Finds the day by the order of the rows. The first row is on day 0.
  private long timeOfDay(String text, Course course, long line) {
    long time = DateText.timeOfDay(text);
    long day = DateText.DAY_MICROS;
    if (time < 0
        || time >= day
        || course.last == NONE
        || format == TimeFormat.TIME_OF_DAY_UNORDERED) {
      return time < 0 ? NONE : time;
    }
    if (format == TimeFormat.TIME_OF_DAY_NEWEST_FIRST) {
      return time + Math.floorDiv(course.last + REPEAT - time, day) * day;
    }
    if (format == TimeFormat.TIME_OF_DAY_OLDEST_FIRST) {
      return time + Math.ceilDiv(course.last - REPEAT - time, day) * day;
    }
    long next = time + Math.max(0, Math.ceilDiv(course.last - day / 2 - time, day)) * day;
    long step = next - course.last;
    if (step < -REPEAT || (step > day / 2 && course.step < 0)) {
      throw new OpenDoubts(
          file,
          List.of(
              new Doubt(
                  "clock.format",
                  "line "
                      + line
                      + " has '"
                      + text
                      + "' without a date, and the order of the rows does not show its day",
                  List.of(
                      new Doubt.Choice(
                          TimeFormat.TIME_OF_DAY_OLDEST_FIRST.word(),
                          "each step back begins a new day"),
                      new Doubt.Choice(
                          TimeFormat.TIME_OF_DAY_NEWEST_FIRST.word(), "the rows go back in time"),
                      new Doubt.Choice(
                          TimeFormat.TIME_OF_DAY_UNORDERED.word(), "all rows are of one day")))));
    }
    return next;
  }

  private long date(String text, Course course, long line) {
    LocalDateTime local;
    ZoneOffset offset;
    if (pattern.isPresent()) {
      try {
        TemporalAccessor parsed = pattern.get().parse(text);
        LocalTime time = parsed.query(TemporalQueries.localTime());
        if (time == null && parsed.isSupported(ChronoField.MINUTE_OF_HOUR)) {
          return NONE; // A clock of 12 hours without AM or PM.
        }
        local = LocalDate.from(parsed).atTime(time == null ? LocalTime.MIDNIGHT : time);
        offset = parsed.query(TemporalQueries.offset());
      } catch (DateTimeException e) {
        return NONE;
      }
    } else if (format == TimeFormat.SPREADSHEET_DAYS) {
      long micros = scaled(text, DateText.DAY_MICROS);
      // The digits of a day's fraction end before the microseconds.
      local =
          micros == NONE
              ? null
              : SPREADSHEET_EPOCH.plus(Math.round(micros / 1e3), ChronoUnit.MILLIS);
      offset = null;
    } else {
      DateText date = DateText.parse(text);
      boolean fits =
          date != null
              && (date.fixedOrder().isPresent()
                  || format != TimeFormat.YEAR_FIRST
                  || date.numbers().get(2) < 32);
      local = date != null && fits ? date.in(format) : null;
      offset = date == null ? null : date.offset().orElse(null);
    }
    if (local == null || Math.abs(local.getYear()) > 9999) {
      return NONE;
    }
    if (offset == null && utc) {
      offset = ZoneOffset.UTC;
    }
    boolean absolute = offset != null || zone.isPresent();
    if (zoned == null) {
      zoned = absolute;
    }
    if (zoned != absolute) {
      return NONE;
    }
    if (offset != null) {
      return micros(local, offset);
    }
    return zone.isPresent() ? inZone(local, zone.get(), course) : withoutZone(local, course, line);
  }

  private static long micros(LocalDateTime local, ZoneOffset offset) {
    return local.toEpochSecond(offset) * 1_000_000 + local.get(ChronoField.MICRO_OF_SECOND);
  }

  private static long inZone(LocalDateTime local, ZoneId zone, Course course) {
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    if (change == null) {
      return micros(local, zone.getRules().getOffset(local));
    }
    if (change.isGap()) {
      return NONE;
    }
    long early = micros(local, change.getOffsetBefore());
    long late = micros(local, change.getOffsetAfter());
    if (course.last == NONE) {
      return early;
    }
    long changed = change.toEpochSecond() * 1_000_000;
    long doubled = late - early;
    boolean newestFirst =
        course.step < -REPEAT
            || (course.step < 0 && course.last > late)
            || course.last >= changed + doubled;
    boolean passed = newestFirst ? course.last < changed : course.last >= changed;
    long back = newestFirst ? late - course.last : course.last - early;
    boolean second = passed || back > REPEAT || (back == 0 && Math.abs(course.step) >= doubled);
    return second == newestFirst ? early : late;
  }

  private long withoutZone(LocalDateTime local, Course course, long line) {
    long time = micros(local, ZoneOffset.UTC);
    long back = course.last == NONE ? 0 : course.last - time;
    if (back >= HOUR / 2 && back < HOUR && course.step > 0) {
      for (String name : ZONES_WITH_SUMMER_TIME) {
        if (ZoneId.of(name).getRules().getValidOffsets(local).size() > 1) {
          throw new OpenDoubts(
              file,
              List.of(
                  new Doubt(
                      "clock.zone",
                      "line "
                          + line
                          + " goes back to "
                          + local
                          + ", as at the end of daylight saving time, and the time zone is not known",
                      List.of(
                          new Doubt.Choice(name, "or the zone in which it was recorded"),
                          new Doubt.Choice("UTC", "the clock was not changed")))));
        }
      }
    }
    return time;
  }

  /// A time as results have it: seconds, or ISO 8601.
  String write(long micros) {
    if (!hasCalendar()) {
      return CsvWriter.plain(micros / 1e6);
    }
    long inMinute = Math.floorMod(micros, MINUTE);
    if (inMinute % 1_000_000 != 0) {
      return iso(micros);
    }
    // Formatting is slow, and within a minute only the seconds change.
    int second = (int) (inMinute / 1_000_000);
    if (micros - inMinute == writtenMinute) {
      written[secondsAt] = (char) ('0' + second / 10);
      written[secondsAt + 1] = (char) ('0' + second % 10);
      return new String(written);
    }
    String text = iso(micros);
    written = text.toCharArray();
    secondsAt = text.indexOf('T') + "T00:00:".length();
    // Before 1972 some zones were not whole minutes from UTC.
    boolean aligned = Integer.parseInt(text, secondsAt, secondsAt + 2, 10) == second;
    writtenMinute = aligned ? micros - inMinute : NONE;
    return text;
  }

  private String iso(long micros) {
    OffsetDateTime time =
        OffsetDateTime.ofInstant(
            Instant.EPOCH.plus(micros, ChronoUnit.MICROS), zone.orElse(ZoneOffset.UTC));
    return (zoned == null || zoned
            ? DateTimeFormatter.ISO_OFFSET_DATE_TIME
            : DateTimeFormatter.ISO_LOCAL_DATE_TIME)
        .format(time);
  }
}
