package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.qrs.QrsFinder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Recognizes an ECG from its samples, for a channel whose name is uninformative.
public final class EcgProbe {
  private static final int MIN_BEATS = 3;
  private static final double MIN_BEATS_PER_MINUTE = 30;
  private static final double MAX_BEATS_PER_MINUTE = 170;
  private static final double MIN_CLEAR_BEAT_SHARE = 0.6;
  private static final double PEAK_SECONDS = 0.06;

  /// The minimum number of distinct sample values, which rules out a train of trigger pulses.
  private static final int MIN_VALUES = 5;

  private EcgProbe() {}

  /// Whether narrow peaks of a consistent shape recur at a plausible heart rate. Pulse waves are
  /// too wide to pass this test, and so are the beats of some real ECGs.
  ///
  /// @param samples several seconds of the signal
  public static boolean looksLikeEcg(double[] samples, double hertz) {
    if (!(hertz >= EcgAnalysis.MIN_HERTZ)
        || Arrays.stream(samples).distinct().limit(MIN_VALUES).count() < MIN_VALUES) {
      return false;
    }
    List<Qrs> beats = new ArrayList<>();
    QrsFinder finder = new QrsFinder(1, hertz, new UsableSignalTracker(beats::add, (_, _) -> {}));
    for (double sample : samples) {
      finder.add(new double[] {sample});
    }
    // `finish` returns the length of the signal in seconds.
    double minutes = finder.finish() / 60;
    // A beat is clear if it isn't noisy, isn't as wide as a paced beat, and is a real peak.
    long clearBeats =
        beats.stream()
            .filter(beat -> !beat.noisy() && beat.pacing() != Qrs.Pacing.WIDE)
            .filter(beat -> isPeak(samples, hertz, beat.seconds()))
            .count();
    return clearBeats >= Math.max(MIN_BEATS, MIN_CLEAR_BEAT_SHARE * beats.size())
        && beats.size() >= MIN_BEATS_PER_MINUTE * minutes
        && beats.size() <= MAX_BEATS_PER_MINUTE * minutes;
  }

  /// Whether the signal returns to its baseline after a beat, which distinguishes a peak from a
  /// step. The rise before the beat and the fall after it must have the same sign, and be within a
  /// factor of three of each other.
  private static boolean isPeak(double[] samples, double hertz, double seconds) {
    double rise = at(samples, hertz, seconds) - at(samples, hertz, seconds - PEAK_SECONDS);
    double fall = at(samples, hertz, seconds) - at(samples, hertz, seconds + PEAK_SECONDS);
    return Math.abs(rise - fall) < Math.abs(rise + fall) / 2;
  }

  private static double at(double[] samples, double hertz, double seconds) {
    return samples[Math.clamp(Math.round(seconds * hertz), 0, samples.length - 1)];
  }
}
