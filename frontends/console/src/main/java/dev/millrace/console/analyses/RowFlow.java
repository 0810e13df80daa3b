package dev.millrace.console.analyses;

import dev.millrace.analysis.report.Report;
import java.util.Locale;

/// A Sankey diagram of how many of a recording's rows an analysis kept, dropped as duplicates and
/// rejected, as three SVG paths in a 400 by 120 box. A non-empty branch is always wide enough to
/// see, and an empty one is an empty path.
public record RowFlow(String kept, String duplicates, String rejected) {
  private static final double TOTAL_THICKNESS = 36;
  private static final double MIN_THICKNESS = 1.5;

  public static RowFlow of(Report report) {
    double kept = thickness(report.kept(), report);
    double duplicates = thickness(report.duplicates(), report);
    double top = 60 - TOTAL_THICKNESS / 2;
    return new RowFlow(
        branch(top, 20, kept),
        branch(top + kept, 60, duplicates),
        branch(top + kept + duplicates, 100, thickness(report.rejected(), report)));
  }

  private static double thickness(long rows, Report report) {
    return rows <= 0
        ? 0
        : Math.max(MIN_THICKNESS, TOTAL_THICKNESS * rows / Math.max(rows, report.rowsIn()));
  }

  /// Draws a band that curves from the left edge, where its upper side is at `top`, to the right
  /// edge, where it is centred on `middleAtEnd`. The path goes out along the upper side, and back
  /// along the lower.
  private static String branch(double top, double middleAtEnd, double thickness) {
    double end = middleAtEnd - thickness / 2;
    return thickness == 0
        ? "M0 0"
        : String.format(
            Locale.ROOT,
            "M0 %1$.1fH40C220 %1$.1f 180 %2$.1f 360 %2$.1fH400V%3$.1fH360"
                + "C180 %3$.1f 220 %4$.1f 40 %4$.1fH0Z",
            top,
            end,
            end + thickness,
            top + thickness);
  }
}
