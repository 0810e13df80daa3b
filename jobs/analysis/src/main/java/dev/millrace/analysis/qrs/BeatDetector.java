package dev.millrace.analysis.qrs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Decides which of the candidate waves in one ECG lead are heartbeats. It works on one block (a
/// section of up to five minutes) at a time.
///
/// A heartbeat appears as a sharp spike (the QRS complex). The blunter *P wave* before it and *T
/// wave* after it can be mistaken for beats, and so can noise.
///
/// Each candidate has a score, which is positive if it looks like a beat. Each interval between two
/// chosen candidates has a cost. Dynamic programming finds the sequence with the best total. It
/// runs twice. The first pass scores each candidate by its own strength. The second also compares
/// it with the strength, shape and rhythm of the nearby beats from the first pass. So a weak wave
/// is accepted where a beat is due, and a strong wave of a new shape is rejected where none is due.
///
/// A [Candidate]'s *strength* measures how steep its slopes are. Its *sharpness* is its curvature
/// divided by its strength, and is low for P and T waves. The *level* is the typical strength of
/// the largest waves nearby, and the *background* is the strength of the signal between the waves.
///
/// Each `..._WEIGHT` constant multiplies the bonus or penalty that is described just above it.
final class BeatDetector {
  /// The refractory period, which is the minimum time between two beats.
  static final double REFRACTORY_SECONDS = 0.2;

  /// A candidate's score is the logarithm of its strength divided by a threshold, capped at
  /// `HIGHEST_SCORE`. In the first pass, the threshold is `FIRST_THRESHOLD * level +
  /// BACKGROUND_SHARE * background`. The second pass uses `SECOND_THRESHOLD` instead, and takes the
  /// level from the beats that the first pass found.
  private static final double FIRST_THRESHOLD = 0.3;

  private static final double SECOND_THRESHOLD = 0.3;
  private static final double BACKGROUND_SHARE = 0.5;
  private static final double HIGHEST_SCORE = 1;

  /// A wave's *likeness* is its correlation with nearby beats. A likeness above `NEUTRAL_LIKENESS`
  /// raises the score, and a lower one reduces it. The likeness is floored at `MIN_LIKENESS`,
  /// because a real beat may have a new shape.
  private static final double NEUTRAL_LIKENESS = 0.85;

  private static final double MIN_LIKENESS = 0.7;
  private static final double LIKENESS_WEIGHT = 4;

  /// A wave's score is reduced if its sharpness is below this fraction of the sharpness of nearby
  /// beats.
  private static final double MIN_SHARPNESS_RATIO = 0.8;

  private static final double BLUNT_WEIGHT = 2;

  /// An interval has no cost if it is between `SHORT_INTERVAL_RATIO` and `LONG_INTERVAL_RATIO`
  /// times the typical interval nearby.
  private static final double SHORT_INTERVAL_RATIO = 0.6;

  private static final double LONG_INTERVAL_RATIO = 1.3;
  private static final double SHORT_WEIGHT = 0.5;

  /// The highest cost of a long interval, reached at twice the typical interval.
  private static final double PAUSE_COST = 1.5;

  /// The signal counts as noisy above this ratio of background to level. An extra wave is then more
  /// likely noise than a beat, so short intervals cost more.
  private static final double QUIET_BACKGROUND_RATIO = 0.06;

  private static final double NOISY_SHORT_WEIGHT = 15;

  /// A wave next to a beat may be that beat's P or T wave if it has less than this fraction of the
  /// beat's curvature.
  private static final double MINOR_WAVE_RATIO = 0.45;

  private static final double MINOR_WEIGHT = 2;

  /// A candidate may be a T wave if a sharper wave precedes it by less than `SHARPER_WAVE_SECONDS`.
  /// The sharper wave only counts if it has more than `SHARPER_WAVE_STRENGTH_RATIO` times the
  /// candidate's strength.
  private static final double SHARPER_WAVE_SECONDS = 0.3;

  private static final double SHARPER_WAVE_STRENGTH_RATIO = 0.6;
  private static final double T_WAVE_WEIGHT = 4;

  /// Detections are discarded as noise where their ratio of strength to background is below
  /// `NOISE_CONTRAST`, and their correlation with the preceding beats is below `NOISE_LIKENESS`.
  private static final double NOISE_CONTRAST = 2.5;

  private static final double NOISE_LIKENESS = 0.9;

  /// Intervals of this length or more all cost the same, which bounds the search.
  private static final double LONGEST_SECONDS = 3;

  /// A T wave is expected up to `T_WAVE_SECONDS` after its beat, and is still possible up to
  /// `T_WAVE_END_SECONDS`. A P wave precedes its beat by less than `P_WAVE_SECONDS`.
  private static final double T_WAVE_SECONDS = 0.36;

  private static final double T_WAVE_END_SECONDS = 0.5;
  private static final double P_WAVE_SECONDS = 0.3;

  /// How many beats on each side count as nearby.
  private static final int NEARBY_BEATS = 8;

  private final List<Candidate> candidates;
  private final LeadSamples samples;

  /// Removes the P and T waves that remain in a chosen sequence.
  private final PtWaveFilter waveFilter;

  /// Each candidate's score in the current pass.
  private final double[] scores;

  /// The typical interval between beats around each candidate, or 0 during the first pass.
  private final double[] intervals;

  private BeatDetector(List<Candidate> candidates, LeadSamples samples, PtWaveFilter waveFilter) {
    this.candidates = candidates;
    this.samples = samples;
    this.waveFilter = waveFilter;
    this.scores = new double[candidates.size()];
    this.intervals = new double[candidates.size()];
  }

  /// Returns the candidates that are heartbeats.
  static List<Candidate> detect(
      LeadSamples samples, List<Candidate> candidates, PtWaveFilter waveFilter) {
    return new BeatDetector(candidates, samples, waveFilter).detect();
  }

  /// Given the times of at least three beats, returns the typical interval around each. It first
  /// averages the intervals before and after each beat, so that an early beat and the pause after
  /// it cancel out. It then takes a moving median of these averages.
  static double[] typicalIntervals(double[] seconds) {
    double[] means = new double[seconds.length];
    for (int i = 0; i < means.length; i++) {
      int middle = Math.clamp(i, 1, means.length - 2);
      means[i] = (seconds[middle + 1] - seconds[middle - 1]) / 2;
    }
    return Medians.movingMedian(means, NEARBY_BEATS);
  }

  private List<Candidate> detect() {
    Arrays.setAll(
        scores, i -> score(candidates.get(i), FIRST_THRESHOLD * candidates.get(i).level()));
    List<Candidate> beats = waveFilter.removeFrom(bestSequence());
    if (beats.size() >= 3) {
      rescoreUsing(beats);
      beats = waveFilter.removeFrom(bestSequence());
    }
    return withoutNoise(beats);
  }

  private static double score(Candidate candidate, double threshold) {
    double ratio = candidate.strength() / (threshold + BACKGROUND_SHARE * candidate.background());
    return Math.min(HIGHEST_SCORE, StrictMath.log(ratio));
  }

  /// Prepares the second pass. Each candidate is scored again by comparing its strength, shape and
  /// sharpness with those of the nearby `beats` from the first pass.
  private void rescoreUsing(List<Candidate> beats) {
    double[] strengths = beats.stream().mapToDouble(Candidate::strength).toArray();
    double[] levels = Medians.lowerOfMediansBeforeAndAfter(strengths, NEARBY_BEATS);
    double[] usual = typicalIntervals(beats.stream().mapToDouble(Candidate::seconds).toArray());
    double[] sharpness =
        Medians.movingMedian(
            beats.stream().mapToDouble(Candidate::sharpness).toArray(), NEARBY_BEATS);
    int near = 0;
    for (int i = 0; i < scores.length; i++) {
      Candidate candidate = candidates.get(i);
      // Advance `near` to the beat that is closest to the candidate. The next beat is closer if the
      // candidate lies past the midpoint between the two beats.
      while (near + 1 < beats.size()
          && beats.get(near).seconds() + beats.get(near + 1).seconds() < 2 * candidate.seconds()) {
        near++;
      }
      double likeness = Math.max(MIN_LIKENESS, similarity(candidate, beats, near));
      // Start from the score for strength, add a bonus or penalty for the shape, and subtract a
      // penalty if the wave is much blunter than the nearby beats.
      scores[i] =
          score(candidate, SECOND_THRESHOLD * levels[near])
              + LIKENESS_WEIGHT * (likeness - NEUTRAL_LIKENESS)
              - BLUNT_WEIGHT
                  * logAboveOne(MIN_SHARPNESS_RATIO * sharpness[near] / candidate.sharpness());
      scores[i] -= T_WAVE_WEIGHT * tWavePenalty(i);
      intervals[i] = usual[near];
    }
  }

  /// Returns how closely a candidate resembles the beats around index `near`. It uses the
  /// second-best correlation, because a single match may be chance.
  static double similarity(Candidate candidate, List<Candidate> beats, int near) {
    double best = 0;
    double second = 0;
    for (int i = Math.max(0, near - 2 * NEARBY_BEATS);
        i <= near + 2 * NEARBY_BEATS && i < beats.size();
        i++) {
      // Skip a beat that is so close that it may be the candidate itself.
      if (Math.abs(beats.get(i).seconds() - candidate.seconds()) >= REFRACTORY_SECONDS) {
        double correlation = candidate.shape().correlation(beats.get(i).shape());
        if (correlation > second) {
          second = Math.min(best, correlation);
          best = Math.max(best, correlation);
        }
      }
    }
    return second;
  }

  /// Returns the sequence of candidates that maximizes the sum of the scores minus the costs of the
  /// intervals.
  ///
  /// `totals[i]` is the best total of any sequence that ends at candidate `i`, and `previous[i]` is
  /// the candidate before `i` in that sequence, or -1. All candidates at least `LONGEST_SECONDS`
  /// before `i` cost the same to connect to, so only the best of them is remembered.
  private List<Candidate> bestSequence() {
    int count = scores.length;
    double[] totals = new double[count];
    int[] previous = new int[count];
    // Candidates from index `oldest` on are *recent*: less than `LONGEST_SECONDS` before `i`.
    // Earlier ones are *distant*.
    int oldest = 0;
    int bestDistantPredecessor = -1;
    // The last beat and the total of the best complete sequence so far. At first this is the empty
    // sequence, which costs one full pause.
    int last = -1;
    double bestTotal = -PAUSE_COST;
    for (int i = 0; i < count; i++) {
      double seconds = candidates.get(i).seconds();
      for (; seconds - candidates.get(oldest).seconds() >= LONGEST_SECONDS; oldest++) {
        if (bestDistantPredecessor < 0 || totals[oldest] > totals[bestDistantPredecessor]) {
          bestDistantPredecessor = oldest;
        }
      }
      // Choose the best way to reach `i`: as the block's first beat, after the best distant
      // candidate, or after one of the recent candidates.
      double total = -pauseCost(seconds, i);
      previous[i] = -1;
      if (bestDistantPredecessor >= 0
          && totals[bestDistantPredecessor] - pauseCost(LONGEST_SECONDS, i) > total) {
        total = totals[bestDistantPredecessor] - pauseCost(LONGEST_SECONDS, i);
        previous[i] = bestDistantPredecessor;
      }
      for (int j = i - 1; j >= oldest; j--) {
        // Costs are never negative, so `j` can only win if its own total is already higher.
        if (totals[j] > total && seconds - candidates.get(j).seconds() >= REFRACTORY_SECONDS) {
          double totalViaJ = totals[j] - cost(j, i);
          if (totalViaJ > total) {
            total = totalViaJ;
            previous[i] = j;
          }
        }
      }
      totals[i] = total + scores[i];
      // If `i` is the last beat, the rest of the block counts as a pause.
      double atEnd = totals[i] - pauseCost(samples.seconds() - seconds, i);
      if (atEnd > bestTotal) {
        bestTotal = atEnd;
        last = i;
      }
    }
    List<Candidate> beats = new ArrayList<>();
    for (int i = last; i >= 0; i = previous[i]) {
      beats.add(candidates.get(i));
    }
    return new ArrayList<>(beats.reversed());
  }

  /// Returns the cost of choosing the candidates at `from` and `to` as successive beats. It rises
  /// if the interval is too long or too short, or if one wave could be the other's P or T wave. It
  /// is never negative.
  private double cost(int from, int to) {
    Candidate first = candidates.get(from);
    Candidate second = candidates.get(to);
    double seconds = second.seconds() - first.seconds();
    double cost = pauseCost(seconds, to);
    // In the second pass, penalize an interval that is too short, and more so in a noisy signal.
    if (intervals[to] > 0) {
      double noise = Math.max(0, second.background() / second.level() - QUIET_BACKGROUND_RATIO);
      cost +=
          (SHORT_WEIGHT + NOISY_SHORT_WEIGHT * noise)
              * logAboveOne(SHORT_INTERVAL_RATIO * intervals[to] / seconds);
    }
    // `second` may be the T wave of `first`, unless its shape shows that it is a real early beat.
    // The penalty applies in full up to `T_WAVE_SECONDS`, and fades to 0 at `T_WAVE_END_SECONDS`.
    if (seconds < T_WAVE_END_SECONDS && !waveFilter.isBeatAfter(second, first)) {
      double weight = (T_WAVE_END_SECONDS - seconds) / (T_WAVE_END_SECONDS - T_WAVE_SECONDS);
      cost += MINOR_WEIGHT * Math.min(1, weight) * minorWavePenalty(second, first);
    }
    // `first` may be the P wave of `second`.
    if (seconds < P_WAVE_SECONDS) {
      cost += MINOR_WEIGHT * minorWavePenalty(first, second);
    }
    return cost;
  }

  /// Returns the cost of `seconds` without a beat near the candidate at index `at`. It rises
  /// linearly from 0 at `LONG_INTERVAL_RATIO` times the typical interval to `PAUSE_COST` at twice
  /// the typical interval. It is 0 in the first pass, when the rhythm isn't known yet.
  private double pauseCost(double seconds, int at) {
    if (intervals[at] == 0) {
      return 0;
    }
    return PAUSE_COST
        * Math.clamp(
            (seconds / intervals[at] - LONG_INTERVAL_RATIO) / (2 - LONG_INTERVAL_RATIO), 0.0, 1.0);
  }

  /// Returns a penalty for treating `wave` as a beat. It grows the weaker and blunter `wave` is
  /// than the adjacent `beat`, because `wave` is then probably that beat's P or T wave.
  private static double minorWavePenalty(Candidate wave, Candidate beat) {
    // Curvature is strength times sharpness, so this compares the curvatures of the two waves. The
    // beat's strength is capped at the typical strength of the largest waves nearby.
    double strengthRatio = Math.min(beat.strength(), beat.level()) / wave.strength();
    return logAboveOne(MINOR_WAVE_RATIO * strengthRatio * beat.sharpness() / wave.sharpness());
  }

  /// Returns a penalty for a candidate that closely follows a sharper wave, and so may be its T
  /// wave. The penalty grows with the ratio of their sharpness. This catches the T wave of a small
  /// ventricular beat, which can be larger than the beat itself and can resemble the normal beats.
  private double tWavePenalty(int index) {
    Candidate wave = candidates.get(index);
    double highestRatio = 1;
    for (int i = index - 1;
        i >= 0 && wave.seconds() - candidates.get(i).seconds() < SHARPER_WAVE_SECONDS;
        i--) {
      Candidate before = candidates.get(i);
      if (before.strength() > SHARPER_WAVE_STRENGTH_RATIO * wave.strength()) {
        highestRatio = Math.max(highestRatio, before.sharpness() / wave.sharpness());
      }
    }
    return logAboveOne(highestRatio);
  }

  private static double logAboveOne(double ratio) {
    return ratio > 1 ? StrictMath.log(ratio) : 0;
  }

  /// Removes the detections in sections where the waves neither stand out from the background nor
  /// resemble each other.
  private static List<Candidate> withoutNoise(List<Candidate> beats) {
    double[] contrasts = new double[beats.size()];
    Arrays.setAll(contrasts, i -> beats.get(i).strength() / beats.get(i).background());
    // How closely each beat resembles either of the two beats before it.
    double[] likenesses = new double[beats.size()];
    for (int i = 1; i < likenesses.length; i++) {
      Shape shape = beats.get(i).shape();
      likenesses[i] = shape.correlation(beats.get(i - 1).shape());
      if (i > 1) {
        likenesses[i] = Math.max(likenesses[i], shape.correlation(beats.get(i - 2).shape()));
      }
    }
    double[] medianContrasts = Medians.movingMedian(contrasts, 2 * NEARBY_BEATS);
    List<Candidate> kept = new ArrayList<>();
    for (int i = 0; i < likenesses.length; i++) {
      // Both tests use the median over this beat and `2 * NEARBY_BEATS` beats on each side.
      if (medianContrasts[i] >= NOISE_CONTRAST
          || Medians.of(likenesses, i - 2 * NEARBY_BEATS, 4 * NEARBY_BEATS + 1) >= NOISE_LIKENESS) {
        kept.add(beats.get(i));
      }
    }
    return kept;
  }
}
