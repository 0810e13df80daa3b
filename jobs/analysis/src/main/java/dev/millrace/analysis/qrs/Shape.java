package dev.millrace.analysis.qrs;

import java.util.Arrays;
import java.util.List;

/// The shape of an ECG wave, as a normalized vector of 21 points. Shapes don't depend on the
/// sampling rate, and are compared to tell beats and other waves apart.
final class Shape {
  private static final int POINTS = 21;
  private static final double STEP_SECONDS = 0.01;

  /// How long before a beat the region of its P wave starts. The P wave is the small wave that
  /// precedes a normal beat, and lies between 270 and 70 ms before it.
  private static final double P_WAVE_SECONDS = 0.27;

  /// The points have the mean 0, and their squares add up to 1.
  private final double[] points;

  /// The length of the vector before it was scaled, which measures the wave's amplitude.
  private final double size;

  private Shape(double[] points) {
    double sum = 0;
    for (double value : points) {
      sum += value;
    }
    double mean = sum / POINTS;
    double squares = 0;
    for (int i = 0; i < POINTS; i++) {
      points[i] -= mean;
      squares += points[i] * points[i];
    }
    this.size = Math.sqrt(squares);
    double scale = size > 0 ? 1 / size : 0;
    for (int i = 0; i < POINTS; i++) {
      points[i] *= scale;
    }
    this.points = points;
  }

  /// Returns the shape of the 200 ms of signal centred on `seconds`.
  static Shape at(LeadSamples samples, double seconds) {
    return new Shape(
        samples.points(seconds - (POINTS - 1) * STEP_SECONDS / 2, STEP_SECONDS, POINTS));
  }

  /// Returns the shape of the region where the P wave of the beat at `seconds` would be. Its linear
  /// slope is removed, because filtering the signal introduces a slope before every beat.
  static Shape ofPWaveRegion(LeadSamples samples, double seconds) {
    return withoutSlope(samples.points(seconds - P_WAVE_SECONDS, STEP_SECONDS, POINTS));
  }

  /// Returns the shape of the unfiltered samples centred on `seconds`, with the linear slope
  /// removed. Unlike a filtered shape, it isn't distorted by a nearby beat.
  static Shape unfiltered(LeadSamples samples, double seconds, double widthSeconds) {
    double[] points = new double[POINTS];
    // Spread the points evenly, from half the width before `seconds` to half the width after.
    Arrays.setAll(
        points, i -> samples.smoothedAt(seconds + widthSeconds * (i / (POINTS - 1.0) - 0.5)));
    return withoutSlope(points);
  }

  /// Subtracts the slope of the least-squares line through the points.
  private static Shape withoutSlope(double[] points) {
    double products = 0;
    double squares = 0;
    for (int i = 0; i < POINTS; i++) {
      int distance = i - POINTS / 2;
      products += distance * points[i];
      squares += distance * distance;
    }
    double slope = products / squares;
    for (int i = 0; i < POINTS; i++) {
      points[i] -= slope * i;
    }
    return new Shape(points);
  }

  /// Returns a typical shape, each of whose points is the median of that point in `shapes`.
  static Shape median(List<Shape> shapes) {
    double[] median = new double[POINTS];
    double[] values = new double[shapes.size()];
    for (int point = 0; point < POINTS; point++) {
      for (int i = 0; i < values.length; i++) {
        values[i] = shapes.get(i).points[point] * shapes.get(i).size;
      }
      median[point] = Medians.of(values);
    }
    return new Shape(median);
  }

  double size() {
    return size;
  }

  /// Pearson's correlation, from -1 to 1.
  double correlation(Shape other) {
    double sum = 0;
    for (int i = 0; i < POINTS; i++) {
      sum += points[i] * other.points[i];
    }
    return sum;
  }

  /// Returns 0 for equal waves, and about 1.4 for unrelated ones. The size counts less than the
  /// form, because breathing and posture change it.
  double distance(Shape other) {
    // `2 - 2 * correlation` is the squared distance between the two normalized vectors. The
    // relative difference in size, from -1 to 1, is added as a further dimension.
    double sizeDifference = size == other.size ? 0 : (size - other.size) / (size + other.size);
    return Math.sqrt(Math.max(0, 2 - 2 * correlation(other)) + 2 * sizeDifference * sizeDifference);
  }

  /// Returns the smallest `distance` between this shape and any shape in `samples` that is centred
  /// within `reachSeconds` of `seconds`.
  double distanceNear(LeadSamples samples, double seconds, double reachSeconds) {
    double least = Double.POSITIVE_INFINITY;
    // Try centres that are half a step (5 ms) apart.
    int shifts = (int) Math.round(2 * reachSeconds / STEP_SECONDS);
    for (int shift = -shifts; shift <= shifts; shift++) {
      least = Math.min(least, distance(at(samples, seconds + shift * STEP_SECONDS / 2)));
    }
    return least;
  }

  /// Measures how narrow the wave is, as the frequency of a sine wave that is equally steep on
  /// average. It is low for a wide wave.
  double equivalentHertz() {
    // The root mean square of a sine wave's slope is 2π times its frequency times that of its
    // values. The points are normalized, so only the slope needs to be computed.
    double squares = 0;
    for (int i = 1; i < POINTS; i++) {
      squares += (points[i] - points[i - 1]) * (points[i] - points[i - 1]);
    }
    return Math.sqrt(squares) / (2 * Math.PI * STEP_SECONDS);
  }
}
