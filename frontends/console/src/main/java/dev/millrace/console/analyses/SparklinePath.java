package dev.millrace.console.analyses;

import dev.millrace.client.operation.CohortOperations.Sparkline;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// A small chart of one vital sign, as an SVG path. It draws a band from the lowest to the highest
/// value in each time interval.
///
/// @param sign the name of the vital sign
public record SparklinePath(String sign, String path) {
  public static final int WIDTH = 96;
  public static final int HEIGHT = 24;

  /// The vertical scale spans at least this fraction of the highest value, so that small
  /// fluctuations aren't magnified. For example, a heart rate that peaks at 100 gets a scale of at
  /// least 30.
  private static final double MIN_SPAN = 0.3;

  static SparklinePath of(Sparkline line) {
    List<Integer> steps = line.steps();
    if (steps.isEmpty()) {
      return new SparklinePath(line.sign(), "");
    }
    double low = Collections.min(line.lows());
    double high = Collections.max(line.highs());
    double span = Math.max(high - low, Math.max(MIN_SPAN * Math.abs(high), 1e-9));
    // The value at the top edge, chosen so that the data is centred vertically.
    double top = (low + high + span) / 2;
    double width = WIDTH / (steps.getLast() + 1.0);
    var path = new StringBuilder();
    for (int i = 0; i < steps.size(); i++) {
      // Draw a rectangle for each step (time interval) that has values. If the previous step is
      // adjacent, extend the rectangle to meet it, so that a jump appears as a line.
      int before = i > 0 && steps.get(i - 1) + 1 == steps.get(i) ? i - 1 : i;
      // The path moves to the rectangle's top left corner (`M`), goes right by `width` (`h`), down
      // to its bottom (`V`), and left by `width` again (`%3$` reuses that argument).
      path.append(
          String.format(
              Locale.ROOT,
              "M%.1f %.1fh%.1fV%.1fh-%3$.1fz",
              steps.get(i) * width,
              HEIGHT * (top - Math.max(line.highs().get(i), line.lows().get(before))) / span,
              width,
              HEIGHT * (top - Math.min(line.lows().get(i), line.highs().get(before))) / span));
    }
    return new SparklinePath(line.sign(), path.toString());
  }
}
