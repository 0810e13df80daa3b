package dev.millrace.analysis.report;

import dev.millrace.tables.CsvWriter;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Optional;
import java.util.regex.Pattern;

/// Converts between seconds since the start of a recording and the timestamps in the CSV files that
/// the analysis writes.
///
/// @param start the time of second 0: a time of day, or a date and time with or without an offset
public record RecordingClock(Optional<Temporal> start) {
  private static final Pattern SECONDS = Pattern.compile("-?\\d{1,12}(?:\\.\\d+)?");

  /// The clock for the `start` of a report.
  public static RecordingClock of(Optional<String> start) {
    return new RecordingClock(start.flatMap(RecordingClock::parse));
  }

  /// The time in ISO 8601, or the seconds if the start is not known.
  public String at(double seconds) {
    if (start.isEmpty()) {
      return CsvWriter.plain(seconds);
    }
    Temporal time = start.get().plus(Math.round(seconds * 1e6), ChronoUnit.MICROS);
    return (time instanceof LocalTime
            ? DateTimeFormatter.ISO_LOCAL_TIME
            : DateTimeFormatter.ISO_DATE_TIME)
        .format(time);
  }

  /// Converts a number of seconds to the format of [#at]. Any other time is returned unchanged.
  public String formatIfSeconds(String time) {
    return SECONDS.matcher(time).matches() ? at(Double.parseDouble(time)) : time;
  }

  /// Converts a timestamp from a CSV file to seconds since the start. Returns empty if it can't be
  /// parsed or related to the start.
  public Optional<Double> seconds(String time) {
    if (SECONDS.matcher(time).matches()) {
      return Optional.of(Double.parseDouble(time));
    }
    try {
      return start.flatMap(from -> parse(time).map(to -> from.until(to, ChronoUnit.MICROS) / 1e6));
    } catch (DateTimeException | ArithmeticException _) {
      return Optional.empty();
    }
  }

  private static Optional<Temporal> parse(String text) {
    try {
      return Optional.of(
          (Temporal)
              DateTimeFormatter.ISO_DATE_TIME.parseBest(
                  text, OffsetDateTime::from, LocalDateTime::from));
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }
}
