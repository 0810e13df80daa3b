package dev.millrace.s3client.protocol;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/// Parses S3 timestamps.
public final class IsoTime {
  private static final int LAST_YEAR = 9999;

  private IsoTime() {}

  /// Parses an ISO 8601 time with a zone offset, and throws `error` if it is invalid.
  public static long millis(String text, S3Error error) {
    try {
      OffsetDateTime time = OffsetDateTime.parse(text.strip());
      if (time.getYear() >= 0 && time.getYear() <= LAST_YEAR) {
        return time.toInstant().toEpochMilli();
      }
    } catch (DateTimeParseException _) {
      // Refused below.
    }
    throw error.exception("A time must have the form 2030-01-31T00:00:00Z");
  }
}
