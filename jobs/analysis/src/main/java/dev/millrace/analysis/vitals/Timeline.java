package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import java.util.function.LongFunction;

/// Converts the internal times of one recording, which are in microseconds, to the forms used in
/// results.
///
/// @param originMicros the time that appears as second 0 in charts
/// @param text formats a time for a CSV file
public record Timeline(long originMicros, LongFunction<String> text) {
  /// Writes a time that is given in seconds after the origin.
  public String formatSeconds(double seconds) {
    return text.apply(originMicros + Math.round(seconds * 1e6));
  }

  Report.Point point(double value, long micros) {
    return new Report.Point(value, seconds(micros), text.apply(micros));
  }

  /// Returns the period between two times. It is marked as lasting until the end of the recording
  /// if it reaches `lastMicros`.
  Report.Stretch stretch(long fromMicros, long toMicros, long lastMicros) {
    return new Report.Stretch(
        point(0, fromMicros), (toMicros - fromMicros) / 1e6, toMicros >= lastMicros);
  }

  public double seconds(long micros) {
    return (micros - originMicros) / 1e6;
  }
}
