package dev.millrace.cli.command;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;

/// Parses points in time: `2026-11-21T08:30:00`, also with a space, a `Z` or an offset.
public final class Timestamps {
  private Timestamps() {}

  /// Parses a timestamp.
  ///
  /// @param zone the time zone to use if the text has no offset
  public static Instant parse(String text, ZoneId zone) {
    try {
      Instant moment =
          switch (DateTimeFormatter.ISO_DATE_TIME.parseBest(
              text.replace(' ', 'T'), Instant::from, LocalDateTime::from)) {
            case LocalDateTime local -> local.atZone(zone).toInstant();
            case TemporalAccessor other -> Instant.from(other);
          };
      // Reject a time that overflows when it is converted to milliseconds.
      var _ = moment.toEpochMilli();
      return moment;
    } catch (DateTimeException | ArithmeticException e) {
      throw ValueParser.invalidValue(
          "time", text, "invalid time: use the format 2026-11-21T08:30:00");
    }
  }
}
