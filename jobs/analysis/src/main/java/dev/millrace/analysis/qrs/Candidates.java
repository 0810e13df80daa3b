package dev.millrace.analysis.qrs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Finds the waves in a block of samples from one ECG lead that may be heartbeats. [BeatDetector]
/// then chooses among them.
///
/// The first steps are those of the Pan-Tompkins algorithm: band-pass filter, derivative, square,
/// moving window. The result is called the *envelope*. Each peak of the envelope is a candidate,
/// unless it is tiny compared with the local *level*, which is the typical height of the largest
/// peaks nearby.
final class Candidates {
  /// The frequency band in which a QRS complex (the sharp spike of a heartbeat) stands out.
  private static final double LOW_HERTZ = 5;

  private static final double HIGH_HERTZ = 20;

  /// The width of the moving window over which the envelope sums the squared slope.
  private static final double ENVELOPE_SECONDS = 0.1;

  /// How far from the envelope's peak to search for the largest deflection.
  private static final double SEARCH_SECONDS = 0.08;

  /// A lead's *polarity* is the direction, up or down, in which its beats usually point. A
  /// deflection in the opposite direction is chosen only if it is larger by this factor.
  private static final double OPPOSITE_POLARITY_FACTOR = 1.3;

  /// The minimum local level, as a fraction of the whole block's level. It keeps the level from
  /// sinking to that of the P waves or the noise during a long pause.
  private static final double LOWEST_LEVEL = 0.2;

  /// A window of this length contains a beat at any heart rate of 30 per minute or more.
  private static final double WINDOW_SECONDS = 2;

  /// The number of windows whose maxima go into each median from which a level is taken.
  private static final int LEVEL_WINDOWS = 5;

  /// A peak must be the envelope's highest point within this time on either side.
  private static final double PEAK_SECONDS = 0.08;

  /// A peak must exceed this fraction of the local level to be a candidate.
  private static final double SMALLEST_SHARE_OF_LEVEL = 0.06;

  /// A peak rises above the envelope nearby by this factor. Steady hum has no such peak.
  private static final double PROMINENCE = 1.2;

  private final LeadSamples samples;
  private final double hertz;
  private final double[] envelope;

  /// The lead's samples, with baseline wander and high-frequency noise filtered out.
  private final double[] wave;

  private final int windowSamples;

  Candidates(LeadSamples samples) {
    this.samples = samples;
    this.hertz = samples.hertz;
    this.envelope = envelopeOf(BandPass.apply(samples.samples, hertz, LOW_HERTZ, HIGH_HERTZ));
    this.wave = samples.wave;
    this.windowSamples = toSampleCount(WINDOW_SECONDS);
    // Find no candidates where this lead is missing or flat while another lead has a signal.
    samples.absent.stream().forEach(i -> envelope[i] = 0);
  }

  /// Returns the envelope's value at each sample. The array is not a copy.
  double[] envelope() {
    return envelope;
  }

  /// Returns the candidates in time order. The block is divided into windows of two seconds. Each
  /// window gets a level from the envelope's maxima in the windows around it, and every peak above
  /// a small fraction of that level becomes a candidate.
  List<Candidate> find() {
    int windows = Math.max(1, envelope.length / windowSamples);
    double[] maxima = new double[windows];
    double[] backgrounds = new double[windows];
    measureWindows(maxima, backgrounds);
    int polarity = polarity(maxima);
    // The level of the whole block is the median of the windows' maxima. A window without any
    // signal is given that value as its maximum, so that it doesn't lower the local levels.
    double medianPeak = Medians.of(Arrays.stream(maxima).filter(peak -> peak > 0).toArray());
    Arrays.setAll(maxima, i -> maxima[i] > 0 ? maxima[i] : medianPeak);
    double[] levels = Medians.lowerOfMediansBeforeAndAfter(maxima, LEVEL_WINDOWS);
    double lowestLevel = LOWEST_LEVEL * medianPeak;
    List<Candidate> found = new ArrayList<>();
    for (int window = 0; window < windows; window++) {
      double level = Math.max(levels[window], lowestLevel);
      for (int i = window * windowSamples, end = end(window, windows); i < end; i++) {
        if (envelope[i] > SMALLEST_SHARE_OF_LEVEL * level && isPeak(i)) {
          double seconds = deflection(i, polarity);
          Shape shape = Shape.at(samples, seconds);
          found.add(
              new Candidate(
                  seconds,
                  /* strength= */ envelope[i],
                  /* sharpness= */ curvature(i) / envelope[i],
                  level,
                  backgrounds[window],
                  shape));
        }
      }
    }
    found.sort(Comparator.comparingDouble(Candidate::seconds));
    return found;
  }

  /// Overwrites `filtered` with its envelope, and returns it. Each value is the square root of the
  /// sum of the squared slopes within `ENVELOPE_SECONDS / 2` on either side.
  private double[] envelopeOf(double[] filtered) {
    int count = filtered.length;
    // `sums[i]` is the sum of the squared slopes before sample `i`, so the sum over any range is
    // the difference of two entries.
    double[] sums = new double[count + 1];
    for (int i = 0; i < count; i++) {
      double slope = filtered[Math.min(i + 1, count - 1)] - filtered[Math.max(i - 1, 0)];
      sums[i + 1] = sums[i] + slope * slope;
    }
    int reach = toSampleCount(ENVELOPE_SECONDS / 2);
    for (int i = 0; i < count; i++) {
      filtered[i] = Math.sqrt(sums[Math.min(i + reach + 1, count)] - sums[Math.max(i - reach, 0)]);
    }
    return filtered;
  }

  /// Fills `maxima` with the envelope's maximum in each window, and `backgrounds` with its value
  /// between the beats. That value is the lower quartile of 32 evenly spaced points in the window.
  private void measureWindows(double[] maxima, double[] backgrounds) {
    double[] points = new double[32];
    for (int window = 0; window < maxima.length; window++) {
      int start = window * windowSamples;
      int end = end(window, maxima.length);
      for (int i = start; i < end; i++) {
        if (envelope[i] > maxima[window]) {
          maxima[window] = envelope[i];
        }
      }
      for (int i = 0; i < points.length; i++) {
        points[i] = envelope[start + i * (end - start) / points.length];
      }
      Arrays.sort(points);
      backgrounds[window] = points[points.length / 4];
    }
  }

  /// Returns 1 if the strongest wave points upward in most windows, otherwise -1.
  private int polarity(double[] maxima) {
    double votes = 0;
    for (int window = 0; window < maxima.length; window++) {
      // Find the sample at which the envelope reaches this window's maximum.
      int peak = window * windowSamples;
      while (envelope[peak] < maxima[window]) {
        peak++;
      }
      // The highest and the lowest sample near the peak add up to a positive number if the upward
      // deflection is the larger one, which is a vote of +1. A window without a signal has a
      // maximum of 0, so its vote is 0.
      votes +=
          Math.signum(maxima[window])
              * Math.signum(wave[extreme(peak, 1)] + wave[extreme(peak, -1)]);
    }
    return votes >= 0 ? 1 : -1;
  }

  /// Whether the envelope has a peak at this index. Two conditions must hold:
  ///
  /// - No value within `PEAK_SECONDS` on either side is higher. In a tie, the earliest index wins.
  /// - Some value within three times that distance is lower by more than the factor `PROMINENCE`.
  private boolean isPeak(int index) {
    double value = envelope[index];
    int last = envelope.length - 1;
    int reach = toSampleCount(PEAK_SECONDS);
    for (int distance = 1; distance <= reach; distance++) {
      if ((index >= distance && envelope[index - distance] >= value)
          || (index + distance <= last && envelope[index + distance] > value)) {
        return false;
      }
    }
    for (int i = Math.max(0, index - 3 * reach); i <= Math.min(last, index + 3 * reach); i++) {
      if (envelope[i] * PROMINENCE < value) {
        return true;
      }
    }
    return false;
  }

  /// Returns the time of the largest deflection near a peak, refined between samples by parabolic
  /// interpolation. The usual polarity is preferred, so that the position does not jump between R
  /// and S waves of equal size.
  private double deflection(int peak, int polarity) {
    int usual = extreme(peak, polarity);
    int other = extreme(peak, -polarity);
    int index =
        Math.abs(wave[other]) > OPPOSITE_POLARITY_FACTOR * Math.abs(wave[usual]) ? other : usual;
    if (index == 0 || index == wave.length - 1) {
      return index / hertz;
    }
    // Fit a parabola through this sample and its two neighbours. `shift` is the distance from this
    // sample to the parabola's vertex, in samples.
    double curve = wave[index - 1] - 2 * wave[index] + wave[index + 1];
    double shift = curve == 0 ? 0 : (wave[index - 1] - wave[index + 1]) / (2 * curve);
    return (index + Math.clamp(shift, -0.5, 0.5)) / hertz;
  }

  /// Measures how sharply the wave bends around a peak: the square root of the sum of its squared
  /// second derivatives.
  private double curvature(int peak) {
    int reach = toSampleCount(ENVELOPE_SECONDS / 2);
    double sum = 0;
    for (int i = Math.max(1, peak - reach); i <= Math.min(wave.length - 2, peak + reach); i++) {
      double curve = wave[i - 1] - 2 * wave[i] + wave[i + 1];
      sum += curve * curve;
    }
    return Math.sqrt(sum);
  }

  /// Returns the index of the highest (`sign` 1) or lowest (`sign` -1) sample near a peak.
  private int extreme(int peak, int sign) {
    int reach = toSampleCount(SEARCH_SECONDS);
    int best = peak;
    for (int i = Math.max(0, peak - reach); i <= Math.min(wave.length - 1, peak + reach); i++) {
      if (sign * wave[i] > sign * wave[best]) {
        best = i;
      }
    }
    return best;
  }

  /// Returns the index after a window's last sample. The last window extends to the end of the
  /// block.
  private int end(int window, int windows) {
    return window == windows - 1 ? envelope.length : (window + 1) * windowSamples;
  }

  private int toSampleCount(double seconds) {
    return (int) (seconds * hertz + 0.5);
  }
}
