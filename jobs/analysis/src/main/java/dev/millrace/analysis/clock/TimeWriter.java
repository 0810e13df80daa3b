package dev.millrace.analysis.clock;

import dev.millrace.tables.CsvWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Formats times for result files, as seconds or in ISO 8601. Not thread-safe.
public final class TimeWriter {
  /// The maximum length of a formatted time.
  public static final int MAX_BYTES = 48;

  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;

  private final boolean calendar;
  private final Optional<ZoneId> zone;
  private final StringBuilder text = new StringBuilder();

  // Formatting is slow, and within a minute only the seconds change, so the text of the current
  // minute is cached.
  private long minuteMicros = Long.MAX_VALUE;

  /// The index in `text` and `ascii` at which the two digits of the seconds begin.
  private int secondsAt;

  private String offset = "";

  /// The cached bytes of some whole second in the current minute, or an empty array.
  private byte[] ascii = {};

  /// Creates a writer.
  ///
  /// @param calendar whether to write ISO 8601 dates instead of elapsed seconds
  /// @param zone the time zone, or empty to write times without an offset
  TimeWriter(boolean calendar, Optional<ZoneId> zone) {
    this.calendar = calendar;
    this.zone = zone;
  }

  /// Returns a writer with the same format, for use by another thread.
  public TimeWriter copy() {
    return new TimeWriter(calendar, zone);
  }

  public boolean hasCalendar() {
    return calendar;
  }

  public String write(long micros) {
    if (!calendar) {
      return CsvWriter.plain(micros / 1e6);
    }
    // If the time is outside the cached minute, which starts at `minuteMicros`, format the text up
    // to the seconds again, for example `2026-03-01T08:30:`.
    if (micros < minuteMicros || micros - MINUTE >= minuteMicros) {
      var time =
          OffsetDateTime.ofInstant(
              Instant.EPOCH.plus(micros, ChronoUnit.MICROS), zone.orElse(ZoneOffset.UTC));
      minuteMicros = micros - time.getSecond() * SECOND - Math.floorMod(micros, SECOND);
      text.setLength(0);
      ascii = new byte[0];
      secondsAt =
          text.append(time.toLocalDateTime().truncatedTo(ChronoUnit.MINUTES)).append(':').length();
      offset = zone.isPresent() ? time.getOffset().getId() : "";
    }
    text.setLength(secondsAt);
    int rest = (int) (micros - minuteMicros);
    text.append((char) ('0' + rest / 10_000_000)).append((char) ('0' + rest / 1_000_000 % 10));
    // Append the fraction of the second, if any, without trailing zeros.
    rest %= 1_000_000;
    for (int digit = 100_000; rest > 0; rest %= digit, digit /= 10) {
      if (digit == SECOND / 10) {
        text.append('.');
      }
      text.append((char) ('0' + rest / digit));
    }
    return text.append(offset).toString();
  }

  /// Writes a time as ASCII, and returns the index after it.
  public int write(long micros, byte[] target, int at) {
    boolean isWholeSecond = calendar && micros % SECOND == 0;
    // For another whole second in the cached minute, copy the cached bytes and patch the seconds.
    if (isWholeSecond
        && ascii.length > 0
        && micros >= minuteMicros
        && micros - MINUTE < minuteMicros) {
      int second = (int) (micros - minuteMicros) / (int) SECOND;
      System.arraycopy(ascii, 0, target, at, ascii.length);
      target[at + secondsAt] = (byte) ('0' + second / 10);
      target[at + secondsAt + 1] = (byte) ('0' + second % 10);
      return at + ascii.length;
    }
    byte[] bytes = write(micros).getBytes(StandardCharsets.US_ASCII);
    ascii = isWholeSecond ? bytes : ascii;
    System.arraycopy(bytes, 0, target, at, bytes.length);
    return at + bytes.length;
  }
}
