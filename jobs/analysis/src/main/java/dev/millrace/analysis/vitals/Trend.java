package dev.millrace.analysis.vitals;

import java.util.Optional;

/// Computes the least-squares slope of a series incrementally, using Welford's (1962) method.
final class Trend {
  private long count;
  private double meanTime;
  private double meanValue;

  /// The sum of `(time - meanTime)²` over all points.
  private double squares;

  /// The sum of `(time - meanTime) * (value - meanValue)`. The slope is `products / squares`.
  private double products;

  void add(double seconds, double value) {
    count++;
    double distance = seconds - meanTime;
    meanTime += distance / count;
    meanValue += (value - meanValue) / count;
    squares += distance * (seconds - meanTime);
    products += distance * (value - meanValue);
  }

  /// Returns the change per hour, or empty if there are fewer than two distinct times.
  Optional<Double> perHour() {
    return squares > 0 ? Optional.of(products / squares * 3600) : Optional.empty();
  }
}
