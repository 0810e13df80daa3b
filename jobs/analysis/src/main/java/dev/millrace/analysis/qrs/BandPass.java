package dev.millrace.analysis.qrs;

/// A Butterworth high-pass and low-pass filter of second order. It runs forward and then backward,
/// so it does not move a wave in time.
final class BandPass {
  private BandPass() {}

  /// The coefficients of a second-order section (a biquad), from the bilinear transform. The usual
  /// coefficient `b2` is omitted because it equals `b0`.
  private record Section(double b0, double b1, double a1, double a2) {
    static Section of(boolean highPass, double cornerHertz, double hertz) {
      // `k` is the prewarped corner frequency. The corner is capped at 0.45 of the sampling rate,
      // because the tangent goes to infinity at 0.5, the Nyquist frequency.
      double k = StrictMath.tan(Math.PI * Math.min(cornerHertz / hertz, 0.45));
      double norm = 1 / (1 + Math.sqrt(2) * k + k * k);
      double b0 = highPass ? norm : k * k * norm;
      return new Section(
          b0,
          highPass ? -2 * b0 : 2 * b0,
          2 * (k * k - 1) * norm,
          (1 - Math.sqrt(2) * k + k * k) * norm);
    }
  }

  /// Returns a filtered copy of the samples, which must start at the value 0. `hertz` is the
  /// sampling rate, and `low` and `high` are the corner frequencies.
  static double[] apply(double[] samples, double hertz, double low, double high) {
    Section highPass = Section.of(true, low, hertz);
    Section lowPass = Section.of(false, high, hertz);
    double[] result = samples.clone();
    run(result, 0, 1, highPass, lowPass);
    run(result, result.length - 1, -1, highPass, lowPass);
    return result;
  }

  /// Filters `values` in place through both sections, moving forward if `step` is 1 and backward if
  /// it is -1. Each section is in transposed direct form II, and has two state variables.
  private static void run(double[] values, int start, int step, Section first, Section second) {
    double firstState1 = 0;
    double firstState2 = 0;
    double secondState1 = 0;
    double secondState2 = 0;
    for (int i = start; i >= 0 && i < values.length; i += step) {
      double in = values[i];
      double middle = first.b0 * in + firstState1;
      firstState1 = first.b1 * in + firstState2 - first.a1 * middle;
      firstState2 = first.b0 * in - first.a2 * middle;
      double out = second.b0 * middle + secondState1;
      secondState1 = second.b1 * middle + secondState2 - second.a1 * out;
      secondState2 = second.b0 * middle - second.a2 * out;
      values[i] = out;
    }
  }
}
