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
  TIME_OF_DAY,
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
