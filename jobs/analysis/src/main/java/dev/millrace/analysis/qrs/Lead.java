package dev.millrace.analysis.qrs;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// The heartbeats detected in one ECG lead within one block (a section of up to five minutes), with
/// measures of their quality. [LeadChoice] uses these to pick the best lead.
///
/// A beat is *clear* if it is strong and its shape recurs. A *spike* is a detection that the other
/// leads show to be an artefact.
final class Lead {
  /// Detections in two leads are the same beat if they are closer than this.
  static final double SAME_BEAT_SECONDS = 0.15;

  /// The maximum noise value, which is also assigned to seconds in which the lead is absent.
  static final double WORST_NOISE = 1;

  /// Half the width of a beat. The slopes within this distance of a beat don't count as noise.
  private static final double BEAT_SECONDS = 0.13;

  /// The number of beats on each side of a beat that count towards its entry in `strengths`.
  private static final int NEARBY_BEATS = 16;

  /// A beat is clear if its correlation with other beats reaches `MIN_CLEAR_SIMILARITY`, and its
  /// strength is at least `MIN_CLEAR_STRENGTH_RATIO` times theirs.
  private static final double MIN_CLEAR_SIMILARITY = 0.92;

  private static final double MIN_CLEAR_STRENGTH_RATIO = 0.5;

  /// A lead is considered quiet where its slopes stay below this fraction of a beat's slopes.
  private static final double QUIET_SLOPE_RATIO = 0.3;

  /// An interval is assumed to have no missed beat if it is shorter than this multiple of the usual
  /// interval.
  private static final double MAX_INTERVAL_RATIO = 1.2;

  /// The tolerance within which two detections count as having the same offset from their preceding
  /// beats.
  private static final double SAME_DISTANCE_SECONDS = 0.05;

  /// An interval longer than this can't refute a detection in another lead, because this lead may
  /// be showing only every second or third beat.
  private static final double MAX_REFUTING_INTERVAL_SECONDS = 1.5;

  /// A spike casts doubt on its lead for this many seconds before and after it.
  private static final int SPIKE_RADIUS_SECONDS = 15;

  final LeadSamples samples;
  final PtWaveFilter waveFilter;
  private final List<Candidate> beats;
  private final double[] times;

  /// The correlation of each beat with the nearby beats that resemble it most.
  private final double[] similarity;

  /// For each beat, the median strength (steepness of the slopes) of the beats around it.
  private final double[] strengths;

  /// The noise in each second of the block, from 0 to `WORST_NOISE`. See [#noise(double)].
  private final double[] noise;

  /// For each beat, the typical interval between the beats around it. All entries are 0 if the lead
  /// has fewer than three beats.
  private final double[] usualIntervals;

  /// The samples between the beats that have steep slopes.
  private final BitSet steepSamples = new BitSet();

  /// The indexes of the beats that are spikes.
  private final BitSet spikes = new BitSet();

  /// For each second of the block, the number of spikes within `SPIKE_RADIUS_SECONDS` of it.
  private final int[] spikesNear;

  /// Detects the beats, and measures their quality. Two filters remove false beats: `waveFilter`
  /// removes the P and T waves that precede and follow a real beat, and `asystoleFilter` removes
  /// the weak waves that are mistaken for beats while the heart has stopped.
  Lead(LeadSamples samples, AsystoleFilter asystoleFilter) {
    Candidates candidates = new Candidates(samples);
    this.samples = samples;
    this.waveFilter = new PtWaveFilter(samples);
    this.beats =
        asystoleFilter.keepBeats(
            BeatDetector.detect(samples, candidates.find(), waveFilter), samples);
    this.times = beats.stream().mapToDouble(Candidate::seconds).toArray();
    this.similarity = new double[times.length];
    Arrays.setAll(similarity, i -> BeatDetector.similarity(beats.get(i), beats, i));
    this.strengths =
        Medians.movingMedian(
            beats.stream().mapToDouble(Candidate::strength).toArray(), NEARBY_BEATS);
    this.noise = measureNoise(candidates.envelope());
    this.usualIntervals =
        times.length < 3 ? new double[times.length] : BeatDetector.typicalIntervals(times);
    this.spikesNear = new int[noise.length];
  }

  /// Marks detections in this lead as spikes (artefacts) if more of the other leads refute them
  /// than confirm them. A lead confirms a detection if it has a beat at the same time, and refutes
  /// it if `contradicts` returns true. Otherwise, that lead is undecided.
  ///
  /// A second pass removes unreliable marks. Within `SPIKE_RADIUS_SECONDS` of a mark, it counts the
  /// marked detections, and the detections on which all other leads are undecided. The mark is kept
  /// only if the first count is higher. For example, 2 marked and 20 undecided detections suggest
  /// that the other leads are too poor there to be trusted, so the mark is removed.
  ///
  /// @param leads all leads of the block, including this one
  void markSpikes(List<Lead> leads) {
    int[] refutedMinusUndecided = new int[noise.length];
    for (int beat = 0; beat < times.length; beat++) {
      int confirming = 0;
      int refuting = 0;
      for (Lead other : leads) {
        boolean shows = other.matchingBeat(times[beat]) >= 0;
        confirming += shows && other != this ? 1 : 0;
        refuting += !shows && other.contradicts(this, times[beat]) ? 1 : 0;
      }
      spikes.set(beat, refuting > confirming);
      // Count +1 for a marked detection, and -1 for one that no other lead confirms or refutes.
      if (leads.size() > 1 && (confirming == 0 || refuting > confirming)) {
        addNear(refutedMinusUndecided, beat, refuting > confirming ? 1 : -1);
      }
    }
    for (int beat : spikes.stream().toArray()) {
      if (refutedMinusUndecided[(int) times[beat]] > 0) {
        addNear(spikesNear, beat, 1);
      } else {
        spikes.clear(beat);
      }
    }
  }

  private void addNear(int[] bySecond, int beat, int amount) {
    int second = (int) times[beat];
    for (int near = Math.max(0, second - SPIKE_RADIUS_SECONDS);
        near <= second + SPIKE_RADIUS_SECONDS && near < bySecond.length;
        near++) {
      bySecond[near] += amount;
    }
  }

  /// Whether this lead refutes the detection that `other` made at `seconds`. It does so if its own
  /// signal is quiet at that time, the beats on both sides are clear, and those beats are too close
  /// together for one to have been missed.
  ///
  /// A detection is not refuted if `other` has another one at the same offset in the previous or
  /// the next heartbeat cycle. That pattern may be bigeminy (an early beat after every normal beat)
  /// that this lead does not show.
  private boolean contradicts(Lead other, double seconds) {
    int near = nearestBeat(seconds);
    // This lead can't refute anything if it has no beats, or isn't quiet at that time. Quiet means
    // low average noise in that second, and no steep slope at that very sample.
    if (near < 0
        || noise(seconds) > QUIET_SLOPE_RATIO / 2
        || steepSamples.get(samples.index(seconds))) {
      return false;
    }
    // The index of this lead's last beat before the detection, or -1 if there is none.
    int before = times[near] < seconds ? near : near - 1;
    // Before this lead's first beat or after its last one, there is a beat on only one side. The
    // detection is refuted if that beat is clear, and too close for the next one to be due.
    if (before < 0 || before + 1 == times.length) {
      return isClear(near)
          && MAX_INTERVAL_RATIO * Math.abs(seconds - times[near]) < usualIntervals[near];
    }
    // Check for bigeminy. If the detection is 0.4 s after beat `before`, look for another one in
    // `other` 0.4 s after the previous beat or the next beat. `due` is that time.
    for (int cycle = Math.max(0, before - 1); cycle <= before + 1; cycle++) {
      double due = times[cycle] + seconds - times[before];
      if (cycle != before
          && Math.abs(other.times[other.nearestBeat(due)] - due) < SAME_DISTANCE_SECONDS) {
        return false;
      }
    }
    return isClear(before)
        && isClear(before + 1)
        && times[before + 1] - times[before]
            < Math.min(MAX_REFUTING_INTERVAL_SECONDS, MAX_INTERVAL_RATIO * usualIntervals[before]);
  }

  boolean isSpike(int beat) {
    return spikes.get(beat);
  }

  /// Returns the number of spikes within `SPIKE_RADIUS_SECONDS` seconds of the given time.
  int spikesNear(double seconds) {
    return spikesNear[Math.clamp((int) seconds, 0, noise.length - 1)];
  }

  int beatCount() {
    return times.length;
  }

  double seconds(int beat) {
    return times[beat];
  }

  /// The correlation of a beat with the beats nearby that resemble it most.
  double similarity(int beat) {
    return similarity[beat];
  }

  /// Whether a beat is strong, and has a shape that recurs.
  boolean isClear(int beat) {
    return similarity[beat] >= MIN_CLEAR_SIMILARITY
        && beats.get(beat).strength() >= MIN_CLEAR_STRENGTH_RATIO * strengths[beat];
  }

  /// The block's length in seconds, rounded up.
  int wholeSeconds() {
    return noise.length;
  }

  /// Returns the noise in the second that contains a time: the slope strength between the beats, as
  /// a fraction of a typical beat's.
  double noise(double seconds) {
    return noise[Math.clamp((int) seconds, 0, noise.length - 1)];
  }

  /// Returns the index of the beat within `SAME_BEAT_SECONDS` of the given time, or -1 if there is
  /// none.
  int matchingBeat(double seconds) {
    int beat = nearestBeat(seconds);
    return beat >= 0 && Math.abs(times[beat] - seconds) < SAME_BEAT_SECONDS ? beat : -1;
  }

  /// The beat that is nearest to a time, or -1 if the lead has none.
  int nearestBeat(double seconds) {
    // `next` is the first beat at or after the time. Choose the closer of it and its predecessor.
    int found = Arrays.binarySearch(times, seconds);
    int next = found < 0 ? -found - 1 : found;
    return next == times.length || (next > 0 && seconds - times[next - 1] < times[next] - seconds)
        ? next - 1
        : next;
  }

  /// Returns the noise in each second, and fills `steepSamples`.
  ///
  /// @param envelope the steepness of the signal at each sample. This method sets it to zero around
  ///   each beat, so that only the slopes between the beats remain
  private double[] measureNoise(double[] envelope) {
    for (double seconds : times) {
      int from = samples.index(seconds - BEAT_SECONDS);
      Arrays.fill(envelope, from, samples.index(seconds + BEAT_SECONDS) + 1, 0);
    }
    double[] noiseBySecond = new double[(int) Math.ceil(samples.seconds())];
    for (int second = 0; second < noiseBySecond.length; second++) {
      int from = samples.index(second);
      int to = samples.index(second + 1) + 1;
      double squares = 0;
      double steepThreshold =
          times.length == 0 ? 0 : QUIET_SLOPE_RATIO * strengths[nearestBeat(second)];
      for (int i = from; i < to; i++) {
        squares += envelope[i] * envelope[i];
        if (envelope[i] > steepThreshold) {
          steepSamples.set(i);
        }
      }
      // The noise is the root mean square of the remaining slopes, relative to a typical beat's
      // strength. It is the worst possible if the lead has no beats, or no signal for part of the
      // second.
      noiseBySecond[second] =
          times.length == 0 || !samples.absent.get(from, to).isEmpty()
              ? WORST_NOISE
              : Math.min(
                  WORST_NOISE, Math.sqrt(squares / (to - from)) / strengths[nearestBeat(second)]);
    }
    return noiseBySecond;
  }
}
