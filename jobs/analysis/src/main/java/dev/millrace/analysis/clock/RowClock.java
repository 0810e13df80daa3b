package dev.millrace.analysis.clock;

import java.util.Optional;

/// Describes how to determine the time of each row in a table.
///
/// @param format the name of a [TimeFormat], or a date pattern
/// @param perSecond the sampling rate, which is used if times are derived by counting: for the
///   basis `ROWS`, or the format `samples`. It is the stated rate, or 0 if none is stated
/// @param start the date and time from which elapsed times count, in a form whose field order is
///   unambiguous
/// @param utc whether times without an offset are in UTC, regardless of `zone`
/// @param mark the decimal separator, such as `.` or `,`
/// @param decimalsAfterColon whether `0:00:01:50` means 1.5 seconds instead of 1.05 seconds
/// @param scale a factor applied to numeric times, such as 1/256 for a clock that counts in `s/256`
public record RowClock(
    Basis basis,
    String format,
    double perSecond,
    Optional<String> start,
    Optional<String> zone,
    boolean utc,
    char mark,
    boolean decimalsAfterColon,
    double scale) {
  public enum Basis {
    /// Each row contains its own time.
    TIMES,
    /// Rows have no times, and each row is the next sample.
    ROWS,
    /// Each row contains the time elapsed since the previous row.
    INTERVALS
  }
}
