package dev.millrace.console.frame;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Limits;
import dev.millrace.base.Text;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Formats sizes, counts, names and times for display. Times are shown in the browser's time zone
/// or, if that is unknown, in UTC and labelled as such.
public final class Formats {
  private static final DateTimeFormatter CLOCK = pattern("HH:mm");
  private static final DateTimeFormatter EXACT_CLOCK = pattern("HH:mm:ss");
  private static final DateTimeFormatter DAY = pattern("d MMM");
  private static final DateTimeFormatter DAY_AND_YEAR = pattern("d MMM uuuu");

  private static final Pattern ID = Pattern.compile("\\b[0-9a-f]{26}([0-9a-f]{6})\\b");

  private static final Pattern END_TIME =
      Pattern.compile("(?<=, until )\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ$");

  private final ZoneId zone;
  private final String suffix;
  private final LocalDate today;

  Formats(long nowMillis, String zoneName) {
    Optional<ZoneId> known = zone(zoneName);
    this.zone = known.orElse(ZoneOffset.UTC);
    this.suffix = known.isPresent() ? "" : " UTC";
    this.today = at(nowMillis).toLocalDate();
  }

  /// Formats a point in time, such as `Today, 14:30` or `8 Jan, 16:40`.
  public String time(long millis) {
    return time(millis, CLOCK);
  }

  /// Formats a point in time with its full date, such as `8 Jan 2026, 16:40`, so that it stays
  /// correct when printed.
  public String fullTime(long millis) {
    return DAY_AND_YEAR.format(at(millis)) + ", " + clock(millis);
  }

  /// Formats the times in a text from the API, such as that in `until 2026-01-08T16:40:00Z`.
  public String endTimes(String text) {
    return END_TIME
        .matcher(text)
        .replaceAll(it -> fullTime(Instant.parse(it.group()).toEpochMilli()));
  }

  /// Shortens each 32-digit ID in a text to its last 6 digits, which are enough to tell it from its
  /// neighbours.
  public String shortIds(String text) {
    return ID.matcher(text).replaceAll("…$1");
  }

  /// Formats a point in time with its seconds, which tell apart the versions of a file.
  public String exactTime(long millis) {
    return time(millis, EXACT_CLOCK);
  }

  private String time(long millis, DateTimeFormatter clock) {
    LocalDate date = at(millis).toLocalDate();
    String day =
        date.equals(today) ? "Today" : date.equals(today.minusDays(1)) ? "Yesterday" : day(millis);
    return day + ", " + clock.format(at(millis)) + suffix;
  }

  /// Formats a time of day, such as `14:30`.
  public String clock(long millis) {
    return CLOCK.format(at(millis)) + suffix;
  }

  /// Formats a date, such as `2 Feb`. The year is included unless it is the current year.
  public String day(long millis) {
    ZonedDateTime time = at(millis);
    return (time.getYear() == today.getYear() ? DAY : DAY_AND_YEAR).format(time);
  }

  public ZoneId zone() {
    return zone;
  }

  public String size(long bytes) {
    return ByteUnits.format(bytes);
  }

  /// Formats a number, such as `1,936`.
  public String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  /// Formats a count, such as `1 file` or `1,936 files`, for a noun whose plural ends in `s`.
  public String count(long value, String noun) {
    return number(value) + " " + noun + (value == 1 ? "" : "s");
  }

  /// A name or a path for display, with its control characters, invisible characters and stray
  /// spaces made visible. See [VisibleText].
  public String name(String name) {
    return VisibleText.name(Text.printable(name, 4 * Limits.KEY_BYTES));
  }

  /// Like [#name], but for a sentence or a command, whose spaces are left alone.
  public String text(String text) {
    return VisibleText.text(Text.printable(text, 4 * Limits.KEY_BYTES));
  }

  private ZonedDateTime at(long millis) {
    return Instant.ofEpochMilli(millis).atZone(zone);
  }

  private static Optional<ZoneId> zone(String name) {
    try {
      return Optional.of(ZoneId.of(name));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static DateTimeFormatter pattern(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH);
  }
}
