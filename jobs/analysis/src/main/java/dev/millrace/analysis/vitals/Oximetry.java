package dev.millrace.analysis.vitals;

import dev.millrace.analysis.report.Report;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// Computes oximetry statistics for one SpO2 series: the time spent at each saturation, and the
/// number of desaturations per hour. Not thread-safe.
final class Oximetry {
  /// T90 is the standard name for the time spent below a saturation of 90%.
  private static final int T90_PERCENT = 90;

  private static final double HOUR_MICROS = 3600e6;

  private final Desaturations desaturations = new Desaturations();

  /// The time spent at each whole percentage of saturation, from 0 to 100.
  private final long[] microsAt = new long[101];

  /// The total time in which values are frequent enough to show a desaturation.
  private long denselySampledMicros;

  /// Adds a value that remains current for `lengthMicros`. A desaturation (a drop in SpO2) needs to
  /// last only 10 seconds, so a value that lasts over twice as long is treated like a gap when
  /// desaturations are counted.
  void add(double value, long lengthMicros) {
    microsAt[Math.clamp((long) value, 0, 100)] += lengthMicros;
    if (lengthMicros > 2 * Desaturations.MIN_MICROS) {
      interrupt();
      return;
    }
    denselySampledMicros += lengthMicros;
    desaturations.add(value, lengthMicros);
  }

  void interrupt() {
    desaturations.restart();
  }

  /// Returns the number of desaturations of 3 or of 4 points per hour, or empty if most values are
  /// too far apart.
  Optional<Double> desaturationIndex(int points) {
    return denselySampledMicros > 0 && 2 * denselySampledMicros >= Arrays.stream(microsAt).sum()
        ? Optional.of(
            SignTables.rounded(desaturations.count(points) / (denselySampledMicros / HOUR_MICROS)))
        : Optional.empty();
  }

  /// Returns the oximetry statistics. Call this only after some time has been observed.
  Report.Oximetry statistics(boolean withHistogram) {
    double under = (double) Arrays.stream(microsAt, 0, T90_PERCENT).sum();
    return new Report.Oximetry(
        SignTables.rounded(under / 60e6),
        SignTables.rounded(under / (double) Arrays.stream(microsAt).sum()),
        IntStream.range(0, withHistogram ? microsAt.length : 0)
            .filter(percent -> microsAt[percent] > 0)
            .mapToObj(percent -> new Report.Bin(percent, microsAt[percent] / 1e6))
            .toList());
  }
}
