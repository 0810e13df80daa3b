package dev.millrace.analysis.clock;

import dev.millrace.analysis.template.Quantity;
import dev.millrace.analysis.template.Units;
import dev.millrace.tables.DateText;
import dev.millrace.tables.Numbers;
import dev.millrace.tables.TimeFormat;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the time cell of one row, doing only the work that does not depend on other rows.
/// Thread-safe.
///
/// The result is a *stamp*: a `long` that holds microseconds shifted left by one bit. They count
/// from 1970 for a date, from midnight for a time of day, and from zero for an elapsed time. The
/// low bit is set if the time is known to be in UTC, because it is a Unix timestamp or was written
/// with a UTC offset. A primitive is used instead of a record because there is one stamp per row.
public final class TimeParser {
  /// Matches a time whose fraction of a second follows a third colon, such as `0:00:01:50`. Group 1
  /// is the time, and group 2 is the fraction.
  static final Pattern FRACTION_AFTER_COLON =
      Pattern.compile("(?<!\\d)(\\d{1,3}:\\d\\d?:\\d\\d?):(\\d{1,3})(?![\\d:])");

  /// The maximum absolute value of a time, about 8,000 years.
  private static final double MAX_MICROS = 2.5e17;

  private static final long SPREADSHEET_EPOCH =
      LocalDate.of(1899, 12, 30).toEpochDay() * DateText.DAY_MICROS;

  /// The settings that say how the table's times are written.
  private final RowClock clock;

  /// The named format. For a custom `pattern` it is `YEAR_FIRST`, so that its kind is `DATE`.
  private final TimeFormat format;

  /// The microseconds that a numeric time of 1 stands for, such as 1,000 for milliseconds or 4,000
  /// for sample numbers at 250 Hz. NaN if the format's times aren't numbers.
  private final double unitMicros;

  /// Present if the format is a custom date pattern, rather than the name of a [TimeFormat].
  private final Optional<DateTimeFormatter> pattern;

  public TimeParser(RowClock clock) {
    Optional<TimeFormat> knownFormat = TimeFormat.of(clock.format());
    this.clock = clock;
    this.format = knownFormat.orElse(TimeFormat.YEAR_FIRST);
    this.unitMicros =
        format == TimeFormat.SAMPLES
            ? 1e6 / clock.perSecond()
            : format.unitMicros() * clock.scale();
    this.pattern = knownFormat.isPresent() ? Optional.empty() : Optional.of(strict(clock.format()));
  }

  /// Returns a formatter that rejects impossible dates, such as 30 February. In strict mode `yyyy`
  /// needs an era, which therefore defaults to AD.
  private static DateTimeFormatter strict(String pattern) {
    return new DateTimeFormatterBuilder()
        .parseCaseInsensitive()
        .appendPattern(pattern)
        .parseDefaulting(ChronoField.ERA, 1)
        .toFormatter(Locale.ENGLISH)
        .withResolverStyle(ResolverStyle.STRICT);
  }

  TimeFormat format() {
    return format;
  }

  /// Whether evenly spaced stamps always give evenly spaced final times. That requires each cell to
  /// hold the row's own time (`Basis.TIMES`). It also rules out a time zone, which may switch to
  /// daylight saving time, and times of day, which start over at midnight.
  public boolean isLinear() {
    return clock.basis() == RowClock.Basis.TIMES
        && clock.zone().isEmpty()
        && format.kind() != TimeFormat.Kind.TIME_OF_DAY;
  }

  /// Returns the stamp, or [DateText#NONE] if the text is not a valid time. If times are derived by
  /// counting rows, the text is ignored and the stamp is always 0.
  public long parse(String written) {
    // If the table writes decimals after a colon, rewrite `0:00:01:50` as `0:00:01.50`.
    String text =
        clock.decimalsAfterColon() && pattern.isEmpty()
            ? FRACTION_AFTER_COLON.matcher(written).replaceFirst("$1.$2")
            : written;
    if (clock.basis() == RowClock.Basis.ROWS) {
      return 0;
    }
    return switch (format.kind()) {
      case ELAPSED ->
          stamp(
              format == TimeFormat.MINUTES_AND_SECONDS
                  ? parseStopwatch(text)
                  : parseNumericTime(text),
              null);
      case EPOCH -> stamp(parseNumericTime(text), ZoneOffset.UTC);
      case TIME_OF_DAY -> stamp(unlessNegative(DateText.timeOfDay(text)), null);
      case DATE ->
          pattern.isPresent()
              ? byPattern(text, pattern.get())
              : format == TimeFormat.SPREADSHEET_DAYS ? spreadsheetDay(text) : parseDate(text);
    };
  }

  /// Builds a stamp. With an offset, the time is converted to UTC and the low bit is set. A null
  /// offset means that the time zone is unknown or doesn't apply.
  private static long stamp(long micros, @Nullable ZoneOffset offset) {
    if (micros == DateText.NONE) {
      return micros;
    }
    return offset == null
        ? micros << 1
        : ((micros - offset.getTotalSeconds() * 1_000_000L) << 1) | 1;
  }

  /// Converts the -1 that some [DateText] methods return for invalid text to `DateText.NONE`.
  private static long unlessNegative(long micros) {
    return micros < 0 ? DateText.NONE : micros;
  }

  /// Parses minutes and seconds, such as `59:58`. After an hour a stopwatch shows `1:00:02`, which
  /// is parsed like a time of day.
  private static long parseStopwatch(String text) {
    long micros = DateText.minutesAndSeconds(text);
    return unlessNegative(micros < 0 ? DateText.timeOfDay(text) : micros);
  }

  /// Converts a number to microseconds. It is in the format's unit, unless the text has a unit of
  /// its own. Returns `DateText.NONE` if the text is invalid or out of range.
  private long parseNumericTime(String text) {
    double micros = Numbers.parse(text, clock.mark()) * unitMicros;
    // The text isn't a plain number, so try a number with a unit, such as `5 min`.
    if (Double.isNaN(micros)) {
      micros =
          Quantity.of(text)
              .flatMap(time ->
                  Units.ofTime(time.unit())
                      .map(unit -> Numbers.parse(time.number(), clock.mark()) * unit.unitMicros()))
              .orElse(Double.NaN);
    }
    return Math.abs(micros) < MAX_MICROS ? Math.round(micros) : DateText.NONE;
  }

  /// Parses a spreadsheet serial date, which is a number of days since 30 December 1899. It is
  /// rounded to milliseconds, because the fraction of a day has too few digits for microseconds.
  private long spreadsheetDay(String text) {
    long micros = parseNumericTime(text);
    return micros == DateText.NONE
        ? micros
        : stamp(SPREADSHEET_EPOCH + Math.round(micros / 1e3) * 1000, null);
  }

  /// Returns the stamp of a date, trying the fast parser for ISO timestamps first.
  long parseDate(String text) {
    long micros = DateText.parseIso(text);
    if (micros != DateText.NONE) {
      return stamp(micros, text.endsWith("Z") ? ZoneOffset.UTC : null);
    }
    DateText date = DateText.parse(text);
    return date == null
        ? DateText.NONE
        : stamp(date.epochMicrosIn(format), date.offset().orElse(null));
  }

  private static long byPattern(String text, DateTimeFormatter pattern) {
    try {
      TemporalAccessor parsed = pattern.parse(text);
      LocalTime time = parsed.query(TemporalQueries.localTime());
      LocalDate date = LocalDate.from(parsed);
      // A 12-hour pattern without AM or PM yields minutes but no complete time, so reject it.
      if (Math.abs(date.getYear()) > 9999
          || (time == null && parsed.isSupported(ChronoField.MINUTE_OF_HOUR))) {
        return DateText.NONE;
      }
      return stamp(
          date.toEpochDay() * DateText.DAY_MICROS + (time == null ? 0 : time.toNanoOfDay() / 1000),
          parsed.query(TemporalQueries.offset()));
    } catch (DateTimeException _) {
      return DateText.NONE;
    }
  }
}
