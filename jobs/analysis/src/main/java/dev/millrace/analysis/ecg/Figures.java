package dev.millrace.analysis.ecg;

import java.util.Optional;

/// Rounds numbers for the report.
final class Figures {
  private Figures() {}

  /// The rounded value, or nothing for NaN and infinity.
  static Optional<Double> roundIfFinite(double value) {
    return Double.isFinite(value) ? Optional.of(round(value)) : Optional.empty();
  }

  /// Rounds to three decimals.
  static double round(double value) {
    return Math.rint(value * 1000) / 1000;
  }
}
