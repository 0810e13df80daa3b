package dev.millrace.analysis.qrs;

import java.util.Arrays;

/// Computes medians over short ranges of an array. For an even count, the lower of the two middle
/// values is used. NaN values are ignored, and the median of no values is NaN. A range that would
/// cross either end of the array is shifted inside it.
public final class Medians {
  /// The values of a moving range, in ascending order.
  private final double[] sorted;

  private int count;

  private Medians(int capacity) {
    this.sorted = new double[capacity];
  }

  /// The median of `length` values from `start` on.
  public static double of(double[] values, int start, int length) {
    Medians range = new Medians(Math.min(length, values.length));
    int from = Math.clamp(start, 0, values.length - range.sorted.length);
    for (int i = 0; i < range.sorted.length; i++) {
      range.add(values[from + i]);
    }
    return range.median();
  }

  public static double of(double[] values) {
    return of(values, 0, values.length);
  }

  /// Returns, for each value, the median of it and the `reach` values on each side.
  public static double[] movingMedian(double[] values, int reach) {
    return moving(values, -reach, 2 * reach + 1);
  }

  /// Returns, for each value, the median of the `length` values that end with it or of those that
  /// begin with it, whichever is lower. This follows a sudden change at once, and ignores a short
  /// rise.
  static double[] lowerOfMediansBeforeAndAfter(double[] values, int length) {
    // `from[i]` is the median of the range that begins at `i`. The range that ends at `i` begins at
    // `i - length + 1`.
    double[] from = moving(values, 0, length);
    double[] medians = new double[values.length];
    Arrays.setAll(medians, i -> Math.min(from[i], from[Math.max(0, i - length + 1)]));
    return medians;
  }

  /// Returns, for each index `i`, the median of the `length` values that begin at `i + offset`.
  private static double[] moving(double[] values, int offset, int length) {
    Medians range = new Medians(length);
    double[] medians = new double[values.length];
    // `range` holds the last `length` values before `end`. Slide it forward for each index.
    int end = 0;
    for (int i = 0; i < values.length; i++) {
      for (; end < Math.min(Math.max(0, i + offset) + length, values.length); end++) {
        if (end >= length) {
          range.remove(values[end - length]);
        }
        range.add(values[end]);
      }
      medians[i] = range.median();
    }
    return medians;
  }

  private void add(double value) {
    if (!Double.isNaN(value)) {
      int at = count++;
      for (; at > 0 && sorted[at - 1] > value; at--) {
        sorted[at] = sorted[at - 1];
      }
      sorted[at] = value;
    }
  }

  private void remove(double value) {
    if (!Double.isNaN(value)) {
      int at = 0;
      while (sorted[at] != value) {
        at++;
      }
      count--;
      System.arraycopy(sorted, at + 1, sorted, at, count - at);
    }
  }

  private double median() {
    return count == 0 ? Double.NaN : sorted[(count - 1) / 2];
  }
}
