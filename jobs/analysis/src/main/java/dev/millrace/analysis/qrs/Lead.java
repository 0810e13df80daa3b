package dev.millrace.analysis.qrs;

import java.util.Arrays;
import java.util.List;

/// The beats that one lead shows in one block, and how clearly it shows them.
final class Lead {
  /// Marks of the same beat in two leads are closer than this.
  static final double SAME_BEAT_SECONDS = 0.15;

  /// The noise of a second in which the lead is absent, which is also the highest.
  static final double WORST_NOISE = 1;

  /// The envelope of a beat has fallen at this distance.
  private static final double BEAT_SECONDS = 0.13;

  private static final int NEARBY = 16;

  /// A clear beat has this correlation with other beats, and this share of their strength.
  private static final double CLEAR_LIKENESS = 0.92;

  private static final double CLEAR_STRENGTH = 0.5;

  final Trace trace;
  private final List<Candidate> beats;
  private final double[] times;
  private final double[] likeness;
  private final double[] strengths;
  private final double[] noise;

  Lead(Trace trace) {
    Candidates candidates = new Candidates(trace);
    this.trace = trace;
    this.beats = BeatDetector.detect(trace, candidates.find());
    this.times = beats.stream().mapToDouble(Candidate::seconds).toArray();
    this.likeness = new double[times.length];
    Arrays.setAll(likeness, i -> BeatDetector.likeness(beats.get(i), beats, i));
    this.strengths =
        Medians.around(beats.stream().mapToDouble(Candidate::strength).toArray(), NEARBY);
    this.noise = measureNoise(candidates.envelope());
  }

  int beats() {
    return times.length;
  }

  double seconds(int beat) {
    return times[beat];
  }

  /// The correlation of a beat with the beats nearby that resemble it most.
  double likeness(int beat) {
    return likeness[beat];
  }

  /// Whether a beat is strong, and has a shape that recurs.
  boolean isClear(int beat) {
    return likeness[beat] >= CLEAR_LIKENESS
        && beats.get(beat).strength() >= CLEAR_STRENGTH * strengths[beat];
  }

  /// The number of seconds that begin in the block.
  int wholeSeconds() {
    return noise.length;
  }

  /// The slopes between the beats in the second of a time, as a share of those of a usual beat.
  double noise(double seconds) {
    return noise[Math.clamp((int) seconds, 0, noise.length - 1)];
  }

  /// The beat at about a time, or -1.
  int match(double seconds) {
    int beat = nearest(seconds);
    return beat >= 0 && Math.abs(times[beat] - seconds) < SAME_BEAT_SECONDS ? beat : -1;
  }

  /// The beat that is nearest to a time, or -1 if the lead has none.
  int nearest(double seconds) {
    int found = Arrays.binarySearch(times, seconds);
    int next = found < 0 ? -found - 1 : found;
    return next == times.length || (next > 0 && seconds - times[next - 1] < times[next] - seconds)
        ? next - 1
        : next;
  }

  private double[] measureNoise(double[] envelope) {
    for (double seconds : times) {
      int from = trace.index(seconds - BEAT_SECONDS);
      Arrays.fill(envelope, from, trace.index(seconds + BEAT_SECONDS) + 1, 0);
    }
    double[] shares = new double[(int) Math.ceil(trace.seconds())];
    for (int second = 0; second < shares.length; second++) {
      int from = trace.index(second);
      int to = trace.index(second + 1) + 1;
      double squares = 0;
      for (int i = from; i < to; i++) {
        squares += envelope[i] * envelope[i];
      }
      shares[second] =
          times.length == 0 || !trace.absent.get(from, to).isEmpty()
              ? WORST_NOISE
              : Math.min(
                  WORST_NOISE, Math.sqrt(squares / (to - from)) / strengths[nearest(second)]);
    }
    return shares;
  }
}
