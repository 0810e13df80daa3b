package dev.millrace.analysis.qrs;

/// Detects the spike that a pacemaker leaves in an ECG just before a beat. A spike is narrower than
/// any wave that the heart produces, so it is recognized by its "bend": how far a sample lies from
/// the straight line between its neighbours.
final class PacingSpikes {
  /// The minimum sampling rate. At lower rates, an R wave looks as narrow as a spike.
  private static final double MIN_HERTZ = 175;

  /// A spike is searched for from `EARLIEST_SECONDS` to `LATEST_SECONDS` before the beat's largest
  /// deflection.
  private static final double EARLIEST_SECONDS = 0.28;

  private static final double LATEST_SECONDS = 0.03;

  /// The distance from a sample to each of the two neighbours against which its bend is measured.
  private static final double HALF_WIDTH_SECONDS = 0.006;

  /// How far a beat is taken to extend on either side of its largest deflection.
  private static final double BEAT_SECONDS = 0.1;

  /// A spike's bend must exceed `SHARE_OF_BEAT` times the height of its beat, and `TIMES_NOISE`
  /// times the mean bend in the searched range.
  private static final double SHARE_OF_BEAT = 0.08;

  private static final double TIMES_NOISE = 6;

  /// A spike's bend must be at least this multiple of the largest bend in the beat that follows.
  private static final double TIMES_BEAT = 2.5;

  /// A spike's bend must exceed this share of its bend over three times the width.
  private static final double MIN_IMPULSE_RATIO = 0.45;

  private PacingSpikes() {}

  /// Whether a pacing spike precedes the beat at `seconds`. The sample with the largest bend in the
  /// searched range is a spike if it stands out from the noise, is a narrow impulse, bends much
  /// more than the beat after it, and isn't tiny compared with that beat.
  static boolean precedesBeat(LeadSamples samples, double seconds) {
    int halfWidth = (int) Math.max(1, HALF_WIDTH_SECONDS * samples.hertz);
    int from = samples.index(seconds - EARLIEST_SECONDS);
    int to = samples.index(seconds - LATEST_SECONDS);
    int end = samples.index(seconds + BEAT_SECONDS);
    if (samples.hertz < MIN_HERTZ
        || from < 4 * halfWidth
        || end + halfWidth >= samples.samples.length) {
      return false;
    }
    int peak = from;
    double peakBend = 0;
    double sum = 0;
    for (int i = from; i <= to; i++) {
      double bend = bend(samples.samples, i, halfWidth);
      sum += bend;
      if (bend > peakBend) {
        peakBend = bend;
        peak = i;
      }
    }
    if (peakBend <= TIMES_NOISE * sum / (to - from + 1)
        || !isImpulse(samples.samples, peak, halfWidth)) {
      return false;
    }
    // Compare the peak with every bend from just after the spike to the end of the beat.
    for (int i = peak + 4 * halfWidth; i <= end; i++) {
      if (peakBend < TIMES_BEAT * bend(samples.samples, i, halfWidth)) {
        return false;
      }
    }
    return peakBend
        > SHARE_OF_BEAT * samples.peakToPeak(seconds - BEAT_SECONDS, seconds + BEAT_SECONDS);
  }

  /// Whether a peak is a narrow impulse. The bend of an ordinary wave grows steeply when it is
  /// measured over three times the width, whereas an impulse already has much of that bend at the
  /// narrow width.
  private static boolean isImpulse(double[] samples, int peak, int reach) {
    return bend(samples, peak, reach) > MIN_IMPULSE_RATIO * bend(samples, peak, 3 * reach);
  }

  /// Returns the distance of a sample from the straight line between the samples `reach` positions
  /// before and after it.
  private static double bend(double[] samples, int index, int reach) {
    return Math.abs(samples[index] - (samples[index - reach] + samples[index + reach]) / 2);
  }
}
