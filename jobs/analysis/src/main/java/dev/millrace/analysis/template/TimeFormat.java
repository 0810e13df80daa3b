package dev.millrace.analysis.template;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The ways to write a time that have a name. Any other `clock.format` is a pattern of
/// [DateTimeFormatter].
public enum TimeFormat {
  MILLISECONDS,
  SECONDS,
  MINUTES,
  HOURS,
  EPOCH_MILLISECONDS,
  EPOCH_SECONDS,
  /// Days since 30 December 1899, in local time.
  SPREADSHEET_DAYS,
  /// Such as `3:19.5`.
  MINUTES_AND_SECONDS,
  /// A step back of more than half a day passes midnight. A shorter one is a question, which the
  /// next three answer.
  TIME_OF_DAY,
  TIME_OF_DAY_OLDEST_FIRST,
  TIME_OF_DAY_NEWEST_FIRST,
  TIME_OF_DAY_UNORDERED,
  YEAR_FIRST,
  DAY_FIRST,
  MONTH_FIRST;

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<TimeFormat> of(String word) {
    return Stream.of(values()).filter(format -> format.word().equals(word)).findFirst();
  }
}
