package dev.millrace.console.analyses;

import dev.millrace.analysis.report.Report;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// A histogram of the time spent at each oxygen saturation. The bars run from 80 %, or from the
/// lowest value if that is lower, up to 100 %.
public record Histogram(List<Bar> bars) {
  private static final int DEFAULT_LOWEST_PERCENT = 80;

  /// The minimum height of a non-empty bar, which keeps it visible.
  private static final double MIN_HEIGHT = 1.5;

  /// The bar for one whole percent of saturation. Its position and size are percentages of the
  /// image.
  ///
  /// @param share the fraction of the measured time, from 0 to 1
  public record Bar(
      int percent, double seconds, double share, double left, double width, double height) {
    /// Returns the name of the saturation range that the bar is in, which determines its style.
    public String band() {
      return percent < 80 ? "deep" : percent < 90 ? "low" : "usual";
    }

    /// Returns the left edge of the drawn bar, which leaves 8% of `width` free on each side.
    public String x() {
      return length(left + width * 0.08);
    }

    public String middle() {
      return length(left + width / 2);
    }

    public String y() {
      return length(100 - height);
    }

    public String drawnWidth() {
      return length(width * 0.84);
    }

    public String drawnHeight() {
      return length(height);
    }

    private static String length(double percent) {
      return String.format(Locale.ROOT, "%.2f%%", percent);
    }
  }

  public static Histogram of(Report.Oximetry oximetry) {
    double[] seconds = new double[101];
    oximetry
        .histogram()
        .forEach(bin -> seconds[Math.clamp(bin.percent(), 0, 100)] += bin.seconds());
    double totalSeconds = Arrays.stream(seconds).sum();
    double tallestBarSeconds = Arrays.stream(seconds).max().orElseThrow();
    // The first bar is at 80 %, or at the lowest value below that, rounded down to a multiple of 5.
    int lowestPercent =
        IntStream.range(0, DEFAULT_LOWEST_PERCENT)
                .filter(i -> seconds[i] > 0)
                .findFirst()
                .orElse(DEFAULT_LOWEST_PERCENT)
            / 5
            * 5;
    double width = 100.0 / (seconds.length - lowestPercent);
    return new Histogram(
        IntStream.range(lowestPercent, totalSeconds > 0 ? seconds.length : lowestPercent)
            .mapToObj(i ->
                new Bar(
                    i,
                    seconds[i],
                    seconds[i] / totalSeconds,
                    (i - lowestPercent) * width,
                    width,
                    seconds[i] > 0
                        ? Math.max(MIN_HEIGHT, 100 * seconds[i] / tallestBarSeconds)
                        : 0))
            .toList());
  }

  /// Returns the bars that get an axis label.
  public List<Bar> labelled() {
    return bars.stream().filter(bar -> bar.percent() % (bars.size() > 45 ? 10 : 5) == 0).toList();
  }

  public Bar highest() {
    return bars.stream().max(Comparator.comparingDouble(Bar::seconds)).orElseThrow();
  }
}
