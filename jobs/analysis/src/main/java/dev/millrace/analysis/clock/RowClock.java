package dev.millrace.analysis.clock;

import java.util.Optional;

/// How the rows of a table get their times.
///
/// @param format the word of a [TimeFormat], or a pattern
/// @param perSecond the rate of the format `samples`
/// @param start the date and time from which an elapsed time counts, in a form that shows its order
/// @param utc whether times without an offset are in UTC, whatever the zone is
/// @param mark the decimal mark
/// @param decimalsAfterColon whether `0:00:01:50` is a second and a half, and not 1.05 seconds
/// @param scale multiplies a numeric time, such as 1/256 for a clock that counts in `s/256`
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
    /// Each row has its time.
    TIMES,
    /// Each row is the next sample.
    ROWS,
    /// Each row has the time since the one before.
    INTERVALS
  }
}
