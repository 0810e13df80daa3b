package dev.millrace.tables;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The named formats for a table's time column, as given in the `clock.format` setting of an
/// analysis template. Any other value of that setting is a [DateTimeFormatter] pattern.
public enum TimeFormat {
  NANOSECONDS(Kind.ELAPSED, 1e-3),
  MICROSECONDS(Kind.ELAPSED, 1),
  MILLISECONDS(Kind.ELAPSED, 1e3),
  SECONDS(Kind.ELAPSED, 1e6),
  MINUTES(Kind.ELAPSED, 60e6),
  HOURS(Kind.ELAPSED, 3600e6),
  DAYS(Kind.ELAPSED, 86_400e6),
  /// A sample index, at a known sampling rate.
  SAMPLES(Kind.ELAPSED),
  EPOCH_NANOSECONDS(Kind.EPOCH, 1e-3),
  EPOCH_MICROSECONDS(Kind.EPOCH, 1),
  EPOCH_MILLISECONDS(Kind.EPOCH, 1e3),
  EPOCH_SECONDS(Kind.EPOCH, 1e6),
  /// Days since 30 December 1899, in local time.
  SPREADSHEET_DAYS(Kind.DATE, 86_400e6),
  /// Minutes and seconds, such as `3:19.5`.
  MINUTES_AND_SECONDS(Kind.ELAPSED),
  /// A time without a date. A backward step of more than half a day means that midnight has passed.
  /// A shorter one is ambiguous, and the user resolves it by choosing one of the next three
  /// formats.
  TIME_OF_DAY(Kind.TIME_OF_DAY),
  TIME_OF_DAY_OLDEST_FIRST(Kind.TIME_OF_DAY),
  TIME_OF_DAY_NEWEST_FIRST(Kind.TIME_OF_DAY),
  TIME_OF_DAY_UNORDERED(Kind.TIME_OF_DAY),
  YEAR_FIRST(Kind.DATE),
  DAY_FIRST(Kind.DATE),
  MONTH_FIRST(Kind.DATE);

  public enum Kind {
    ELAPSED,
    EPOCH,
    TIME_OF_DAY,
    DATE
  }

  private final Kind kind;
  private final double unitMicros;

  TimeFormat(Kind kind) {
    this(kind, Double.NaN);
  }

  TimeFormat(Kind kind, double unitMicros) {
    this.kind = kind;
    this.unitMicros = unitMicros;
  }

  public Kind kind() {
    return kind;
  }

  /// The length of one unit, or NaN unless the time is a number with a fixed unit.
  public double unitMicros() {
    return unitMicros;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<TimeFormat> of(String word) {
    return Stream.of(values()).filter(format -> format.word().equals(word)).findFirst();
  }
}
