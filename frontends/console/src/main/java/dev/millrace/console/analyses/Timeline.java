package dev.millrace.console.analyses;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Optional;

/// Formats times within a recording. They follow the recording's own clock rather than the
/// browser's time zone, and keep the initial UTC offset across a daylight saving change.
///
/// @param start the date and time at second 0, if the recording has a date
/// @param offset the UTC offset of `start`, if the recording states it
public record Timeline(Optional<LocalDateTime> start, Optional<ZoneOffset> offset) {
  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("d MMM uuuu, HH:mm:ss.SSS", Locale.ENGLISH);

  /// @param start the start time in a report's format. If it has no date, times count from the
  ///   start of the recording
  static Timeline of(Optional<String> start) {
    try {
      Optional<TemporalAccessor> parsed = start.map(DateTimeFormatter.ISO_DATE_TIME::parse);
      return new Timeline(
          parsed.map(LocalDateTime::from),
          parsed
              .filter(time -> time.isSupported(ChronoField.OFFSET_SECONDS))
              .map(ZoneOffset::from));
    } catch (DateTimeException _) {
      return new Timeline(Optional.empty(), Optional.empty());
    }
  }

  /// Returns the time at second 0 for the page's script, in seconds since 1970. The recording's
  /// clock time is treated as if it were UTC, whatever its `offset`. The text is empty when the
  /// recording has no date.
  public String origin() {
    return start
        .map(time -> Double.toString(time.toInstant(ZoneOffset.UTC).toEpochMilli() / 1000.0))
        .orElse("");
  }

  /// Formats a time of the recording, such as `1 Jan 2025, 08:00:00` or `0:01:02.500`.
  public String at(double seconds) {
    long millis = Math.round(Math.clamp(seconds, -1e12, 1e12) * 1000);
    long absoluteMillis = Math.abs(millis);
    String text =
        start.isPresent()
            ? MOMENT.format(
                start.get().plusSeconds(millis / 1000).plusNanos(millis % 1000 * 1_000_000))
            : String.format(
                Locale.ROOT,
                "%s%d:%02d:%02d.%03d",
                millis < 0 ? "-" : "",
                absoluteMillis / 3_600_000,
                absoluteMillis / 60_000 % 60,
                absoluteMillis / 1000 % 60,
                absoluteMillis % 1000);
    return text.replace(".000", "");
  }

  /// Formats a time of the recording, without fractions of a second.
  public String second(double seconds) {
    return at(Math.floor(seconds)).replaceFirst("\\.\\d+$", "");
  }

  /// Formats the start to the minute, such as `1 Jan 2025, 08:00`.
  Optional<String> formatStartToMinute() {
    return start
        .map(DateTimeFormatter.ofPattern("d MMM uuuu, HH:mm", Locale.ENGLISH)::format)
        .map(time -> offset.equals(Optional.of(ZoneOffset.UTC)) ? time + " UTC" : time);
  }

  /// A sentence that says which clock the charts show.
  public String explanation() {
    return start.isEmpty()
        ? "Times are hours, minutes and seconds on the recording’s own counter."
        : offset
            .map(utcOffset -> "Times are in UTC" + utcOffset.getId().replace("Z", "") + ".")
            .orElse("Times are from the recording device’s clock.");
  }
}
