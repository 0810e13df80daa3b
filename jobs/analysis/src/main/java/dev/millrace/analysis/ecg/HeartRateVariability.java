package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.roundIfFinite;

import dev.millrace.analysis.report.EcgSummary;
import java.util.Optional;

/// Computes heart rate variability from NN (normal-to-normal) intervals: the measures of the 1996
/// Task Force, and those of the Poincaré plot. Two NN intervals count as successive only if they
/// share a beat.
final class HeartRateVariability {
  /// The threshold for pNN50, the percentage of intervals that differ from the previous one by more
  /// than 50 ms. It includes a margin for rounding errors.
  private static final double OVER_50_MILLIS = 50.000001;

  private final Deviation intervals = new Deviation();

  // The differences and the sums of successive intervals. Their standard deviations, divided by √2,
  // are the width (SD1) and the length (SD2) of the Poincaré plot.
  private final Deviation differences = new Deviation();
  private final Deviation sums = new Deviation();

  private final Spectrum spectrum = new Spectrum();
  private double previousMillis = Double.NaN;
  private double differenceSquares;
  private long over50;

  /// The sample standard deviation, by Welford's method.
  private static final class Deviation {
    long count;
    private double mean;
    private double squares;

    void add(double value) {
      count++;
      double distance = value - mean;
      mean += distance / count;
      squares += distance * (value - mean);
    }

    double value() {
      return count < 2 ? Double.NaN : Math.sqrt(squares / (count - 1));
    }
  }

  /// Adds an NN interval that lasts `millis`, and ends `seconds` into the recording.
  void add(double seconds, double millis) {
    intervals.add(millis);
    if (!Double.isNaN(previousMillis)) {
      double difference = millis - previousMillis;
      differences.add(difference);
      sums.add(millis + previousMillis);
      differenceSquares += difference * difference;
      over50 += Math.abs(difference) > OVER_50_MILLIS ? 1 : 0;
    }
    previousMillis = millis;
    spectrum.add(seconds, millis);
  }

  /// Notes an interval that is not an NN interval.
  void skip() {
    previousMillis = Double.NaN;
  }

  /// Records a period without a signal, which ends the current window of the spectrum.
  void gap() {
    skip();
    spectrum.endWindow();
  }

  EcgSummary.Variability finish() {
    spectrum.endWindow();
    // In order: the number of intervals, SDNN, RMSSD, pNN50, the low-frequency and high-frequency
    // power, their ratio (omitted if the divisor is almost zero), SD1 and SD2.
    return new EcgSummary.Variability(
        intervals.count,
        roundIfFinite(intervals.value()),
        roundIfFinite(Math.sqrt(differenceSquares / differences.count)),
        differences.count == 0 ? Optional.empty() : roundIfFinite(100.0 * over50 / intervals.count),
        roundIfFinite(spectrum.lowFrequencyPower()),
        roundIfFinite(spectrum.highFrequencyPower()),
        spectrum.highFrequencyPower() < 0.001
            ? Optional.empty()
            : roundIfFinite(spectrum.lowFrequencyPower() / spectrum.highFrequencyPower()),
        roundIfFinite(differences.value() / Math.sqrt(2)),
        roundIfFinite(sums.value() / Math.sqrt(2)));
  }
}
