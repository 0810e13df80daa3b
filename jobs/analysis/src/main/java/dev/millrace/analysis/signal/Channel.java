package dev.millrace.analysis.signal;

import java.util.regex.Pattern;

/// One signal of a WFDB or EDF recording, such as an ECG lead. Recordings are read in *frames*,
/// each of which holds the samples of all channels for a fixed period.
///
/// @param samplesPerFrame the number of samples in a frame. They are evenly spaced, and the first
///   is at the start of the frame
/// @param resolution the smallest difference between two of the signal's values, also called a
///   *step*
record Channel(String name, String unit, int samplesPerFrame, double resolution) {
  /// The unit of an uncalibrated signal: analog-to-digital converter steps.
  static final String ADC_UNIT = "adu";

  private static final Pattern VOLTS = Pattern.compile("(?i)[munµμ]?v(?:olts?)?|" + ADC_UNIT);
  private static final Pattern RAW = Pattern.compile("(?i)nu|a\\.?u\\.?|[km]?ohms?");

  Channel withName(String other) {
    return new Channel(other, unit, samplesPerFrame, resolution);
  }

  /// Returns the channel's column heading, such as `HR [bpm]`.
  String heading() {
    return unit.isEmpty() ? name : name + " [" + unit + "]";
  }

  boolean mayBeVoltage() {
    return unit.isEmpty() || VOLTS.matcher(unit).matches();
  }

  /// Whether the unit is a raw sensor unit, such as volts or ohms, which no vital sign is measured
  /// in.
  boolean hasRawSensorUnit() {
    return VOLTS.matcher(unit).matches() || RAW.matcher(unit).matches();
  }

  /// Recovers the value that the monitor displayed from a stored sample. For example, a file's
  /// scaling may turn 100 into 100.0007, which would exceed a limit of 100. The result is the
  /// number with the fewest decimals that lies within half a step of the sample.
  ///
  /// The sample is returned unchanged if the step is a multiple of 0.001, or if no such number is
  /// found.
  double displayedValue(double sample) {
    double thousandths = resolution * 1000;
    if (Math.abs(thousandths - Math.rint(thousandths)) > 1e-9 * thousandths) {
      for (double scale = 1; scale * resolution < 1 && scale <= 1000; scale *= 10) {
        double round = Math.rint(sample * scale) / scale;
        if (Math.abs(round - sample) <= halfStep()) {
          // Adding 0.0 turns -0.0 into 0.0.
          return round + 0.0;
        }
      }
    }
    return sample;
  }

  /// A sample is at most this far from the value that was measured.
  double halfStep() {
    return resolution * 0.500001;
  }
}
