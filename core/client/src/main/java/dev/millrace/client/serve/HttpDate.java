package dev.millrace.client.serve;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Formats and parses the dates in HTTP headers (RFC 9110 section 5.6.7).
public final class HttpDate {
  private static final DateTimeFormatter OUTPUT_FORMAT =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  /// The formats that are accepted. The first also allows a one-digit day, and the others are the
  /// RFC's two obsolete formats.
  private static final List<DateTimeFormatter> ACCEPTED_FORMATS =
      List.of(
          DateTimeFormatter.RFC_1123_DATE_TIME,
          new DateTimeFormatterBuilder()
              .appendPattern("EEEE, dd-MMM-")
              .appendValueReduced(ChronoField.YEAR, 2, 2, 1977)
              .appendPattern(" HH:mm:ss 'GMT'")
              .toFormatter(Locale.US),
          DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US));

  private HttpDate() {}

  /// Formats a time, such as `Sun, 06 Nov 1994 08:49:37 GMT`.
  public static String format(long millis) {
    return OUTPUT_FORMAT.format(Instant.ofEpochMilli(millis));
  }

  /// Parses a date into seconds since 1970, or returns nothing when the text is not a date.
  public static Optional<Long> parseSeconds(String text) {
    for (DateTimeFormatter form : ACCEPTED_FORMATS) {
      try {
        return Optional.of(
            form.withZone(ZoneOffset.UTC).parse(text, Instant::from).getEpochSecond());
      } catch (DateTimeParseException e) {
        // Try the next format.
      }
    }
    return Optional.empty();
  }
}
