package dev.millrace.analysis.vitals;

import dev.millrace.client.operation.CohortOperations.Sparkline;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Tracks the lowest and highest values of a vital sign in a fixed number of equal time steps, for
/// a sparkline. The steps double in length whenever the series outgrows them. Not thread-safe.
final class Extremes {
  private static final int STEPS = 48;

  private final double[] lows = new double[STEPS];
  private final double[] highs = new double[STEPS];
  private long stepMicros = 1_000_000;
  private long firstMicros;

  /// The end of the current step, or `Long.MIN_VALUE` before the first value.
  private long endMicros = Long.MIN_VALUE;

  /// The index of the current step in `lows` and `highs`.
  private int step;

  Extremes() {
    clearFrom(0);
  }

  /// Adds a value. If its time is earlier than the current step, it still counts toward the current
  /// step.
  void add(long micros, double value) {
    if (micros >= endMicros) {
      advanceTo(micros);
    }
    if (value < lows[step]) {
      lows[step] = value;
    }
    if (value > highs[step]) {
      highs[step] = value;
    }
  }

  /// Whether a time is in the current step.
  boolean covers(long micros) {
    return micros < endMicros;
  }

  /// Moves to the step that contains `micros`. While that time lies beyond the last step, each pair
  /// of adjacent steps is merged into one of twice the length, which frees half of the steps.
  private void advanceTo(long micros) {
    firstMicros = endMicros == Long.MIN_VALUE ? micros : firstMicros;
    for (; (micros - firstMicros) / stepMicros >= STEPS; stepMicros *= 2) {
      for (int i = 0; i < STEPS / 2; i++) {
        lows[i] = Math.min(lows[2 * i], lows[2 * i + 1]);
        highs[i] = Math.max(highs[2 * i], highs[2 * i + 1]);
      }
      clearFrom(STEPS / 2);
    }
    step = (int) ((micros - firstMicros) / stepMicros);
    endMicros = firstMicros + (step + 1) * stepMicros;
  }

  private void clearFrom(int first) {
    Arrays.fill(lows, first, STEPS, Double.POSITIVE_INFINITY);
    Arrays.fill(highs, first, STEPS, Double.NEGATIVE_INFINITY);
  }

  Sparkline sparkline(String sign) {
    // A step without values still has a low of +infinity and a high of -infinity, and is left out.
    List<Integer> filled =
        IntStream.range(0, STEPS).filter(i -> lows[i] <= highs[i]).boxed().toList();
    return new Sparkline(
        sign,
        filled,
        filled.stream().map(i -> lows[i]).toList(),
        filled.stream().map(i -> highs[i]).toList());
  }
}
