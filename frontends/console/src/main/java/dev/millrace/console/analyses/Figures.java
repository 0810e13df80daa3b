package dev.millrace.console.analyses;

import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.report.Report;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Formats measured values and durations for display.
public final class Figures {
  private Figures() {}

  /// Rounds to three significant digits, but keeps all digits before the decimal point. A missing
  /// value is shown as a dash.
  public static String rounded(Optional<Double> value) {
    return value.map(Figures::rounded).orElse("–");
  }

  public static String rounded(double value) {
    if (!Double.isFinite(value)) {
      return "–";
    }
    return Math.abs(value) >= 100
        ? Long.toString(Math.round(value))
        : new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
  }

  /// Formats a range, such as `20 to 250` or `from 90`. Returns an empty string if there are no
  /// bounds.
  public static String range(Optional<Double> low, Optional<Double> high) {
    if (low.isPresent() && high.isPresent()) {
      return rounded(low) + " to " + rounded(high);
    }
    return low.map(value -> "from " + rounded(value))
        .or(() -> high.map(value -> "up to " + rounded(value)))
        .orElse("");
  }

  /// Formats a fraction from 0 to 1 as a whole percentage. Only exactly 1 is shown as `100 %`.
  public static String percent(double share) {
    return Math.min(Math.round(100 * share), share < 1 ? 99 : 100) + " %";
  }

  /// Formats a fraction from 0 to 1 as a percentage with one decimal. Only exactly 0 is shown as `0
  /// %`.
  public static String share(double share) {
    return share > 0 && share < 0.0005
        ? "under 0.1 %"
        : FindingFormatter.number(100 * share) + " %";
  }

  /// Formats a value with at most one decimal. A missing value is shown as a dash.
  public static String tenths(Optional<Double> value) {
    return value.map(FindingFormatter::number).orElse("–");
  }

  /// Formats a value rounded to a whole number. A missing value is shown as a dash.
  public static String whole(Optional<Double> value) {
    return tenths(value.map(Math::rint));
  }

  /// Describes how long a vital sign was outside each of its limits.
  public static List<String> burden(Report.Sign sign) {
    return sign.burden().stream()
        .flatMap(burden ->
            Stream.of(
                describeTimeBeyondLimit(burden.minutesBelow(), " under ", burden.low()),
                describeTimeBeyondLimit(burden.minutesAbove(), " over ", burden.high())))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> describeTimeBeyondLimit(
      Optional<Double> minutes, String side, Optional<Double> limit) {
    return minutes
        .filter(time -> time > 0)
        .map(time -> FindingFormatter.duration(60 * time) + side + rounded(limit));
  }

  /// Formats a chart value without rounding.
  public static String exact(float value) {
    return Float.isFinite(value)
        ? new BigDecimal(Float.toString(value)).stripTrailingZeros().toPlainString()
        : "–";
  }

  /// Formats a duration, such as `6 h 3 min`, `8 min` or `0.5 s`.
  public static String duration(double seconds) {
    long whole = Math.round(seconds);
    if (whole < 60) {
      return rounded(seconds) + " s";
    }
    if (whole < 3600) {
      return whole / 60 + " min" + (whole % 60 == 0 ? "" : " " + whole % 60 + " s");
    }
    long minutes = Math.round(seconds / 60);
    return minutes / 60 + " h" + (minutes % 60 == 0 ? "" : " " + minutes % 60 + " min");
  }
}
