package dev.millrace.analysis.qrs;

import java.util.ArrayList;
import java.util.List;

/// Finds the periods in which an ECG is close to a fast sine wave, and has no separate beats.
/// Ventricular flutter and fibrillation look like this, and so does rhythmic movement.
///
/// The test adds the signal to a copy of itself that is delayed by half a period, which cancels a
/// pure sine wave. The fraction of the signal that remains is called the leakage: it is near 0 for
/// a sine wave.
final class Oscillations {
  /// The leakage is measured in overlapping windows of this length, one every `STEP_SECONDS`.
  private static final double WINDOW_SECONDS = 2;

  private static final double STEP_SECONDS = 0.5;

  /// An oscillation must last at least this long, at a frequency between the next two constants.
  private static final double SHORTEST_SECONDS = 3;

  private static final double LOWEST_HERTZ = 2.5;
  private static final double HIGHEST_HERTZ = 8;

  /// An oscillation must include a window whose leakage is below `CERTAIN_LEAKAGE`, and extends
  /// over all adjacent windows whose leakage is below `MAX_LEAKAGE`.
  private static final double CERTAIN_LEAKAGE = 0.4;

  private static final double MAX_LEAKAGE = 0.55;

  /// A lead whose noise is below this level has a quiet baseline between its beats, so it isn't
  /// oscillating.
  private static final double MAX_QUIET_NOISE = 0.15;

  /// To save time, the signal is subsampled to about this many samples per second.
  private static final double SUBSAMPLED_HERTZ = 60;

  record Span(double fromSeconds, double toSeconds) {}

  private Oscillations() {}

  /// Returns the oscillations in one block of samples, in time order.
  ///
  /// @param startSeconds the time of the block's first sample in the recording
  static List<Span> find(List<Lead> leads, double startSeconds) {
    List<Span> spans = new ArrayList<>();
    int windows = (int) ((leads.getFirst().samples.seconds() - WINDOW_SECONDS) / STEP_SECONDS) + 1;
    // `first` is the first window of the current run of windows with a low leakage. The loop takes
    // one extra step, with a leakage of 1, to close a run that reaches the end of the block.
    int first = 0;
    double lowestLeakage = 1;
    for (int window = 0; window <= windows; window++) {
      double leakage = window < windows ? leakage(leads, window * STEP_SECONDS) : 1;
      if (leakage < MAX_LEAKAGE) {
        lowestLeakage = Math.min(lowestLeakage, leakage);
        continue;
      }
      double from = startSeconds + first * STEP_SECONDS;
      double to = startSeconds + (window - 1) * STEP_SECONDS + WINDOW_SECONDS;
      if (lowestLeakage < CERTAIN_LEAKAGE && to - from >= SHORTEST_SECONDS) {
        // Trim both ends, because the first and last windows may include an ordinary beat next to
        // the oscillation.
        spans.add(new Span(from + STEP_SECONDS / 2, to - STEP_SECONDS / 2));
      }
      first = window + 1;
      lowestLeakage = 1;
    }
    return spans;
  }

  /// The lowest leakage of all leads, or 1 if one of them shows ordinary beats.
  private static double leakage(List<Lead> leads, double fromSeconds) {
    double lowestLeakage = 1;
    for (Lead lead : leads) {
      if (showsBeats(lead, fromSeconds + WINDOW_SECONDS / 2)) {
        return 1;
      }
      lowestLeakage = Math.min(lowestLeakage, leakage(lead.samples, fromSeconds));
    }
    return lowestLeakage;
  }

  /// Whether a lead has a distinct beat near this time, on a quiet baseline and at a rate too slow
  /// for an oscillation.
  private static boolean showsBeats(Lead lead, double seconds) {
    int beat = lead.nearestBeat(seconds);
    return beat > 0
        && lead.isClear(beat)
        && lead.noise(seconds) < MAX_QUIET_NOISE
        && Math.abs(lead.seconds(beat) - seconds) < (WINDOW_SECONDS - STEP_SECONDS) / 2
        && lead.seconds(beat) - lead.seconds(beat - 1) > 1 / LOWEST_HERTZ;
  }

  /// Returns the leakage of one lead in the window that begins at `fromSeconds`, or 1 if the lead
  /// is absent or its frequency is out of range. The frequency is estimated from the fact that a
  /// sine wave's mean absolute slope is 2π times its frequency times its mean absolute value.
  private static double leakage(LeadSamples samples, double fromSeconds) {
    double[] wave = samples.wave;
    int from = samples.index(fromSeconds);
    int to = samples.index(fromSeconds + WINDOW_SECONDS);
    int stride = Math.max(1, (int) (samples.hertz / SUBSAMPLED_HERTZ));
    double sizes = 0;
    double slopes = 0;
    for (int i = from; i < to; i += stride) {
      sizes += Math.abs(wave[i]);
      slopes += Math.abs(wave[i + 1] - wave[i]);
    }
    double hertz = samples.hertz * slopes / sizes / (2 * Math.PI);
    if (!(hertz >= LOWEST_HERTZ && hertz <= HIGHEST_HERTZ) || samples.absent.get((from + to) / 2)) {
      return 1;
    }
    int half = (int) Math.round(samples.hertz / hertz / 2);
    double residual = 0;
    double total = 0;
    for (int i = from + half; i < to; i += stride) {
      residual += Math.abs(wave[i] + wave[i - half]);
      total += Math.abs(wave[i]) + Math.abs(wave[i - half]);
    }
    return residual / total;
  }
}
