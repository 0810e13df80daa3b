package dev.millrace.analysis.ecg;

/// Computes the spectral power of NN intervals (the times between consecutive normal heartbeats) in
/// the low (LF) and high (HF) frequency bands, in ms². These are standard measures of heart rate
/// variability.
///
/// The intervals are collected in windows of up to five minutes, and the windows' spectra are
/// averaged. Each spectrum is a Lomb periodogram. Unlike a Fourier transform, it accepts unevenly
/// spaced samples, so the gaps left by excluded beats need no interpolation.
final class Spectrum {
  private static final double WINDOW_SECONDS = 300;
  private static final double SHORTEST_WINDOW_SECONDS = 120;

  /// The NN intervals must fill this share of a window.
  private static final double MIN_COVERAGE = 0.8;

  /// The width of a frequency bin. The spectrum is evaluated at the centre of each bin.
  private static final double BIN_HERTZ = 0.002;

  // The bins at which LF begins (0.04 Hz), HF begins (0.15 Hz), and HF ends (0.4 Hz).
  private static final int LF_BIN = 20;
  private static final int HF_BIN = 75;
  private static final int END_BIN = 200;

  // The current window has `windowCount` intervals. Interval `i` ends at the time
  // `windowSeconds[i]`, and is `windowMillis[i]` long. The arrays fit five intervals per second.
  private final double[] windowSeconds = new double[(int) (WINDOW_SECONDS * 5 + 1)];
  private final double[] windowMillis = new double[windowSeconds.length];
  private int windowCount;

  /// The total length of the windows whose spectra have been added.
  private double spectrumSeconds;

  // For each band, the sum over those windows of the band's power times the window's length.
  private double lfSum;
  private double hfSum;

  /// Adds an NN interval that is `millis` long, and ends at the time `seconds`.
  void add(double seconds, double millis) {

    if (windowCount == windowSeconds.length || seconds - windowSeconds[0] >= WINDOW_SECONDS) {
      endWindow();
    }
    windowSeconds[windowCount] = seconds;
    windowMillis[windowCount++] = millis;
  }

  /// The power from 0.04 to 0.15 Hz, in the windows that have ended. It is NaN if none is long
  /// enough.
  double lowFrequencyPower() {
    return lfSum / spectrumSeconds;
  }

  /// The power from 0.15 to 0.4 Hz, in the windows that have ended. It is NaN if none is long
  /// enough.
  double highFrequencyPower() {
    return hfSum / spectrumSeconds;
  }

  /// Ends the current window and adds its periodogram. This is also called at a gap, so that no
  /// periodogram spans one.
  void endWindow() {
    int intervals = windowCount;
    windowCount = 0;
    if (intervals == 0) {
      return;
    }
    double sum = 0;
    for (int i = 0; i < intervals; i++) {
      sum += windowMillis[i];
    }
    // The seconds from the start of the first interval to the end of the last. The window is used
    // only if it is long enough, and its intervals cover enough of it.
    double span = windowSeconds[intervals - 1] - windowSeconds[0] + windowMillis[0] / 1000;
    if (span >= SHORTEST_WINDOW_SECONDS && sum / 1000 >= MIN_COVERAGE * span) {
      addSpectrum(intervals, sum / intervals, span);
    }
  }

  /// Fits a sine wave at each frequency by least squares, which is Lomb's periodogram.
  private void addSpectrum(int intervals, double meanMillis, double span) {
    // `cos` and `sin` hold the current bin's wave at the time of each interval. Rotating them by
    // `stepCos` and `stepSin` gives the next bin's wave without any more trigonometric calls.
    double[] cos = new double[intervals];
    double[] sin = new double[intervals];
    double[] stepCos = new double[intervals];
    double[] stepSin = new double[intervals];
    for (int i = 0; i < intervals; i++) {
      double step = 2 * Math.PI * BIN_HERTZ * (windowSeconds[i] - windowSeconds[0]);
      stepCos[i] = StrictMath.cos(step);
      stepSin[i] = StrictMath.sin(step);
      cos[i] = StrictMath.cos(step * (LF_BIN + 0.5));
      sin[i] = StrictMath.sin(step * (LF_BIN + 0.5));
    }
    // Stop at half the heart rate (`500 / meanMillis` Hz), above which the spectrum is only a
    // mirror image.
    for (int bin = LF_BIN; bin < END_BIN && (bin + 1) * BIN_HERTZ < 500 / meanMillis; bin++) {
      double valueCos = 0;
      double valueSin = 0;
      double cosCos = 0;
      double cosSin = 0;
      for (int i = 0; i < intervals; i++) {
        double value = windowMillis[i] - meanMillis;
        double c = cos[i];
        double s = sin[i];
        valueCos += value * c;
        valueSin += value * s;
        cosCos += c * c;
        cosSin += c * s;
      }
      // Rotate to the next bin's wave. This is a separate loop because the JIT couldn't vectorize
      // it if it also computed the sums above.
      for (int i = 0; i < intervals; i++) {
        double c = cos[i];
        double s = sin[i];
        cos[i] = c * stepCos[i] - s * stepSin[i];
        sin[i] = s * stepCos[i] + c * stepSin[i];
      }
      // Each name is a sum of products: `valueCos` is the sum of value × cos. `explained` is the
      // sum of squares that the best fit of a × cos + b × sin accounts for.
      double sinSin = intervals - cosCos;
      double explained =
          (sinSin * valueCos * valueCos
                  - 2 * cosSin * valueCos * valueSin
                  + cosCos * valueSin * valueSin)
              / (cosCos * sinSin - cosSin * cosSin);
      // `explained / intervals` is the fitted wave's variance. Multiplying by `span` gives a power
      // density in ms²/Hz, and multiplying by the bin's width gives the power in the bin.
      double power = explained / intervals * span * BIN_HERTZ;
      // Weight each window by its length. The getters divide by the total length.
      if (bin < HF_BIN) {
        lfSum += power * span;
      } else {
        hfSum += power * span;
      }
    }
    spectrumSeconds += span;
  }
}
