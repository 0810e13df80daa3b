package dev.millrace.analysis.qrs;

import java.util.Arrays;
import java.util.BitSet;

/// The raw and filtered samples of one ECG lead in one block (the section of a recording that is
/// searched for beats at a time). Times are seconds from the start of the block.
final class LeadSamples {
  /// The lower edge of the frequency band that `wave` keeps. `HIGH_HERTZ` is the upper edge.
  private static final double LOW_HERTZ = 2;

  private static final double HIGH_HERTZ = 25;

  private static final double SMOOTH_SECONDS = 0.02;

  /// The sampling rate.
  final double hertz;

  /// The unfiltered samples, offset so that the first value is 0, as `BandPass` requires. A missing
  /// sample has the value of the one before.
  final double[] samples;

  /// The samples with baseline wander and high-frequency noise filtered out. They are used to
  /// locate a wave and measure its shape.
  final double[] wave;

  /// Marks the *absences*: the stretches in which this lead is missing or flat (see [#markAbsent]),
  /// while another lead still has a signal.
  final BitSet absent = new BitSet();

  /// @param samples the raw samples, which are modified in place; NaN marks a missing sample
  LeadSamples(double[] samples, double hertz) {
    this.hertz = hertz;
    this.samples = samples;
    if (mayHaveAbsences()) {
      markAbsent();
      fillAbsences();
    } else {
      double first = samples[0];
      for (int i = 0; i < samples.length; i++) {
        samples[i] -= first;
      }
    }
    this.wave = BandPass.apply(samples, hertz, LOW_HERTZ, HIGH_HERTZ);
  }

  double seconds() {
    return samples.length / hertz;
  }

  /// Returns the index of the sample that is nearest to a time.
  int index(double seconds) {
    return Math.clamp((int) (seconds * hertz + 0.5), 0, samples.length - 1);
  }

  double at(double seconds) {
    return samples[index(seconds)];
  }

  /// Returns the mean of the unfiltered samples in the 20 ms centred on `seconds`.
  double smoothedAt(double seconds) {
    int from = index(seconds - SMOOTH_SECONDS / 2);
    int to = index(seconds + SMOOTH_SECONDS / 2);
    double sum = 0;
    for (int i = from; i <= to; i++) {
      sum += samples[i];
    }
    return sum / (to - from + 1);
  }

  /// Returns `count` evenly spaced values of the filtered signal, interpolating between samples.
  double[] points(double fromSeconds, double stepSeconds, int count) {
    double[] points = new double[count];
    int last = wave.length - 1;
    for (int i = 0; i < count; i++) {
      double position = (fromSeconds + i * stepSeconds) * hertz;
      int left = (int) position;
      // Outside the block, repeat its first or last value. Inside, interpolate linearly.
      points[i] =
          position < 0 || left >= last
              ? wave[position < 0 ? 0 : last]
              : wave[left] + (position - left) * (wave[left + 1] - wave[left]);
    }
    return points;
  }

  /// Returns the peak-to-peak amplitude within a time range.
  double peakToPeak(double fromSeconds, double toSeconds) {
    double low = Double.POSITIVE_INFINITY;
    double high = Double.NEGATIVE_INFINITY;
    for (int i = index(fromSeconds), last = index(toSeconds); i <= last; i++) {
      low = samples[i] < low ? samples[i] : low;
      high = samples[i] > high ? samples[i] : high;
    }
    return high - low;
  }

  /// A quick test for missing samples or a flat line. A flat line lasts at least
  /// `QrsFinder.FLAT_SECONDS`. If the block is divided into windows of half that length, the line
  /// must cover a whole window, so it is enough to look for a window of equal samples.
  private boolean mayHaveAbsences() {
    for (double sample : samples) {
      if (Double.isNaN(sample)) {
        return true;
      }
    }
    int step = (int) (QrsFinder.FLAT_SECONDS * hertz / 2);
    for (int i = 0; i + step < samples.length; i += step) {
      // A window equals itself shifted by one sample only if all its samples are equal.
      if (Arrays.equals(samples, i, i + step - 1, samples, i + 1, i + step)) {
        return true;
      }
    }
    return false;
  }

  /// Marks runs of missing samples that last longer than `QrsFinder.BRIDGED_SECONDS`, and runs of
  /// equal samples that last at least `QrsFinder.FLAT_SECONDS`.
  private void markAbsent() {
    // A run of up to this many missing samples is too short to be an absence.
    int bridged = (int) (QrsFinder.BRIDGED_SECONDS * hertz) + 1;
    // The start of the current run, which is either all missing samples or all equal ones.
    int from = 0;
    for (int i = 1; i <= samples.length; i++) {
      boolean missing = Double.isNaN(samples[from]);
      // The run ends at the end of the block, or where sample `i` doesn't continue it.
      if (i == samples.length
          || (missing ? !Double.isNaN(samples[i]) : samples[i] != samples[from])) {
        if (i - from > bridged && (missing || i - from >= QrsFinder.FLAT_SECONDS * hertz)) {
          absent.set(from, i);
        }
        from = i;
      }
    }
  }

  /// Fills missing and absent samples with the last valid value. After an absence, it shifts the
  /// following samples so that the lead continues at its previous level, because a step would look
  /// like a beat.
  private void fillAbsences() {
    double last = 0;
    // What is added to each raw sample. It is NaN at the start and after an absence, and the next
    // valid sample then sets it so that this sample continues at the level `last`.
    double offset = Double.NaN;
    for (int i = 0; i < samples.length; i++) {
      if (absent.get(i)) {
        offset = Double.NaN;
      } else if (!Double.isNaN(samples[i])) {
        offset = Double.isNaN(offset) ? last - samples[i] : offset;
        last = samples[i] + offset;
      }
      samples[i] = last;
    }
  }
}
