package dev.millrace.analysis.qrs;

import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Removes P and T waves from the waves detected in one ECG lead. Each heartbeat (a QRS complex) is
/// normally preceded by a small P wave and followed by a broad T wave, and these are sometimes
/// sharp enough to be mistaken for beats.
///
/// Such a wave is called a *companion*. It accompanies successive beats at a constant time offset
/// that is too short for the heart to beat again. For example, a blunt wave 0.25 s after every beat
/// is a T wave. A removed wave that could also be a real early beat is remembered as *doubtful*.
///
/// A wave's *strength* measures how steep its slopes are, and its *sharpness* is its curvature
/// divided by its strength (see `Candidate`). A *shape distance* measures how much two waves differ
/// in form, and is 0 for equal waves.
final class PtWaveFilter {
  /// A wave within this time of a beat may be a companion. Real early beats that recur come later
  /// than this after the normal beat.
  private static final double NEAR_SECONDS = 0.34;

  /// A wave that is between `NEAR_SECONDS` and this time away from a beat can be a companion only
  /// if the wave has no T wave of its own.
  private static final double FAR_SECONDS = 0.46;

  /// The time after a beat's peak at which the search for its T wave begins.
  private static final double T_FROM_SECONDS = 0.12;

  /// The time after a wave's peak at which `lacksTWave` stops looking for its T wave.
  private static final double T_TO_SECONDS = 0.32;

  /// A *ventricular* beat is an abnormal, wide beat, and its T wave points in the opposite
  /// direction to it. This is the start of the period after its peak in which that is checked.
  private static final double OPPOSITE_FROM_SECONDS = 0.2;

  private static final double OPPOSITE_TO_SECONDS = 0.29;

  /// A wave is also removed if it resembles a known companion that is at most this far away, even
  /// if the wave has no beat beside it.
  private static final double ALONE_SECONDS = 3;

  /// `isComplexAfter` considers only waves that come at least `AFTER_T_SECONDS` after a beat, which
  /// leaves time for the beat's T wave in between. The search for that T wave stops `ONSET_SECONDS`
  /// before the wave's peak, where the wave is assumed to begin.
  private static final double AFTER_T_SECONDS = 0.3;

  private static final double ONSET_SECONDS = 0.08;

  /// The time after a wave's peak at which `isComplexAfter` stops looking for its T wave.
  private static final double T_END_SECONDS = 0.38;

  /// The fine details of a wave are trusted only if the background noise is below this fraction of
  /// the beat's strength.
  private static final double MAX_BACKGROUND_RATIO = 0.1;

  /// Minimum heights, as fractions of a beat's height. `MIN_OWN_T_HEIGHT_RATIO` is the height at
  /// which `isComplexAfter` recognizes the beat's own T wave. `MIN_BEAT_HEIGHT_RATIO` is the height
  /// that a later wave needs to count as another beat.
  private static final double MIN_OWN_T_HEIGHT_RATIO = 0.08;

  private static final double MIN_BEAT_HEIGHT_RATIO = 0.5;

  /// A T wave must be taller than this fraction of its beat's height.
  private static final double MIN_T_HEIGHT_RATIO = 0.15;

  /// A wave counts as about as tall as a beat if it exceeds this fraction of the beat's height.
  private static final double SIMILAR_HEIGHT_RATIO = 0.7;

  /// The tolerance within which two time offsets count as equal. It also sets the step size for
  /// scanning the signal.
  private static final double SAME_DISTANCE_SECONDS = 0.025;

  /// The greatest [Shape#distance] between two waves of one kind.
  private static final double MAX_SAME_SHAPE_DISTANCE = 0.55;

  /// The minimum distance between the shapes of a companion and its beat. The beats of a fast run
  /// are more similar than this.
  private static final double MIN_OTHER_SHAPE_DISTANCE = 0.2;

  /// When `recurs` looks for repetitions of a beat or its companion, a match must be closer than
  /// this fraction of the shape distance between the two. This keeps one from being mistaken for
  /// the other.
  private static final double SAME_KIND_DISTANCE_RATIO = 0.7;

  /// A companion has at most `MAX_SHARPNESS_RATIO` times its beat's sharpness, and at most
  /// `MAX_PROMINENCE_RATIO` times its prominence (see `isBlunter`).
  private static final double MAX_SHARPNESS_RATIO = 1.05;

  private static final double MAX_PROMINENCE_RATIO = 0.85;

  /// The number of waves on each side that `recurs` searches for repetitions.
  private static final int NEARBY_WAVES = 12;

  /// A pair of beat and companion counts as recurring if at least this fraction of the similar
  /// waves nearby are paired in the same way.
  private static final double MIN_SHARE = 0.7;

  /// How many nearby beats must have the same companion, including the beat in question.
  private static final int MIN_BEATS = 3;

  /// A companion that follows its beat by more than `NEAR_SECONDS` may be an early beat if its
  /// sharpness exceeds this fraction of the beat's.
  private static final double EARLY_BEAT_SHARPNESS_RATIO = 0.4;

  /// A companion that follows its beat within `NEAR_SECONDS`, where a T wave usually is, may be an
  /// early beat if its sharpness exceeds this fraction of the beat's.
  private static final double NEAR_EARLY_BEAT_SHARPNESS_RATIO = 0.7;

  private final LeadSamples samples;
  private final NavigableSet<Double> beatsBeforeDoubtfulWaves = new TreeSet<>();
  private final NavigableMap<Double, Pair> companionsByTime = new TreeMap<>();
  private List<Candidate> waves = List.of();

  /// The shapes of a companion and of the beat that it accompanies.
  private record Pair(Shape companion, Shape beat) {}

  PtWaveFilter(LeadSamples samples) {
    this.samples = samples;
  }

  /// Returns the waves that are beats, with the companions removed. Companions found in earlier
  /// calls are remembered.
  List<Candidate> removeFrom(List<Candidate> chosen) {
    waves = chosen;
    for (int i = 0; i < waves.size(); i++) {
      // Try the wave as the T wave of the previous one, and as the P wave of the next one.
      for (int neighbour = i - 1; neighbour <= i + 1; neighbour += 2) {
        if (accompanies(i, neighbour)) {
          companionsByTime.put(
              waves.get(i).seconds(), new Pair(waves.get(i).shape(), waves.get(neighbour).shape()));
          if (mayBeBeat(waves.get(i), waves.get(neighbour))) {
            beatsBeforeDoubtfulWaves.add(waves.get(neighbour).seconds());
          }
        }
      }
    }
    return companionsByTime.isEmpty()
        ? waves
        : waves.stream().filter(wave -> !isCompanion(wave)).toList();
  }

  /// Whether a companion follows its beat, and is narrow and tall enough for an early beat.
  private boolean mayBeBeat(Candidate wave, Candidate beat) {
    double distance = wave.seconds() - beat.seconds();
    return distance > 0
        && wave.sharpness()
            > (distance > NEAR_SECONDS
                    ? EARLY_BEAT_SHARPNESS_RATIO
                    : NEAR_EARLY_BEAT_SHARPNESS_RATIO)
                * beat.sharpness()
        && height(wave) > MIN_BEAT_HEIGHT_RATIO * height(beat);
  }

  /// Whether the beat at about `seconds` was followed by a doubtful wave, which was removed as a
  /// companion but may be an early beat.
  boolean precedesPossibleEarlyBeat(double seconds) {
    return !beatsBeforeDoubtfulWaves
        .subSet(seconds - Lead.SAME_BEAT_SECONDS, seconds + Lead.SAME_BEAT_SECONDS)
        .isEmpty();
  }

  /// Whether a wave closely resembles a known companion nearby, and resembles it more than that
  /// companion's beat. The wave needs no beat beside it, because a P wave can also occur alone: the
  /// heart may fail to conduct its beat, or the beat may lie beyond the samples being processed.
  private boolean isCompanion(Candidate wave) {
    return companionsByTime
        .subMap(wave.seconds() - ALONE_SECONDS, wave.seconds() + ALONE_SECONDS)
        .values()
        .stream()
        .anyMatch(pair ->
            wave.shape().distance(pair.companion)
                < Math.min(MIN_OTHER_SHAPE_DISTANCE, wave.shape().distance(pair.beat)));
  }

  /// Whether `wave` is a ventricular beat, although it lies where the T wave of `beat` would be.
  /// There are two ways to qualify:
  ///
  /// - The wave is more than half as tall as `beat`, and passes `isComplexAfter`.
  /// - The wave is about as tall as `beat`, and is followed by a broad T wave of its own that
  ///   points in the opposite direction.
  boolean isBeatAfter(Candidate wave, Candidate beat) {
    double seconds = wave.seconds();
    double base = samples.at(seconds + T_FROM_SECONDS);
    double height = samples.at(seconds) - base;
    if (height(wave) > MIN_BEAT_HEIGHT_RATIO * height(beat) && isComplexAfter(wave, beat)) {
      return true;
    }
    // Throughout the period of the expected T wave, the signal must lie on the opposite side of the
    // baseline, as measured both before that period (`base`) and after it (at `FAR_SECONDS`).
    // `height` is signed, so dividing by it makes the test work for either polarity.
    for (double after = OPPOSITE_FROM_SECONDS;
        after < OPPOSITE_TO_SECONDS;
        after += SAME_DISTANCE_SECONDS) {
      double value = samples.at(seconds + after);
      if (!((base - value) / height > MIN_T_HEIGHT_RATIO
          && (samples.at(seconds + FAR_SECONDS) - value) / height > MIN_T_HEIGHT_RATIO)) {
        return false;
      }
    }
    // The wave must be about as tall as the beat, and the signal must return to the baseline.
    return Math.abs(height) > SIMILAR_HEIGHT_RATIO * height(beat)
        && Math.abs(samples.at(seconds + FAR_SECONDS) - base)
            < MIN_T_HEIGHT_RATIO * Math.abs(height);
  }

  /// Whether a wave is a QRS complex, and can't be the T wave of the beat before it. Either it
  /// swings to both sides of the baseline, or the beat's T wave has already passed and the wave is
  /// followed by a T wave of its own, however small.
  private boolean isComplexAfter(Candidate wave, Candidate beat) {
    double at = wave.seconds();
    return at - beat.seconds() >= AFTER_T_SECONDS
        && wave.background() < MAX_BACKGROUND_RATIO * beat.strength()
        && (swingsBack(wave, samples.smoothedAt(beat.seconds() - ONSET_SECONDS))
            || (bulges(
                    beat.seconds() + T_FROM_SECONDS,
                    at - ONSET_SECONDS,
                    MIN_OWN_T_HEIGHT_RATIO * height(beat))
                && bulges(
                    at + T_FROM_SECONDS,
                    at + T_END_SECONDS,
                    MIN_OWN_T_HEIGHT_RATIO / 2 * height(wave))));
  }

  /// Whether the trace overshoots to the opposite side soon after a wave's peak, and then returns.
  /// The overshoot must go beyond two reference values: `baseline`, which was measured before the
  /// preceding beat, and `level`, at which the trace settles after the wave.
  private boolean swingsBack(Candidate wave, double baseline) {
    double level =
        samples.smoothedAt(wave.seconds() + OPPOSITE_FROM_SECONDS - SAME_DISTANCE_SECONDS);
    double height = samples.smoothedAt(wave.seconds()) - level;
    for (double after = 0; after < T_FROM_SECONDS; after += SAME_DISTANCE_SECONDS / 2) {
      double value = samples.smoothedAt(wave.seconds() + after);
      if ((level - value) / height > MIN_T_HEIGHT_RATIO
          && (baseline - value) / height > MIN_OWN_T_HEIGHT_RATIO) {
        return true;
      }
    }
    return false;
  }

  /// Whether the signal has a bump or dip between the times `from` and `to`. Some point must lie
  /// more than `minBulge` from the straight line between the two ends. That alone isn't enough,
  /// because a flat stretch followed by a rise also sags below the line. So the point must also
  /// differ from the value at `from` by more than `minBulge`, in the same direction.
  private boolean bulges(double from, double to, double minBulge) {
    double first = samples.smoothedAt(from);
    double slope = (samples.smoothedAt(to) - first) / (to - from);
    for (double at = from; at < to; at += SAME_DISTANCE_SECONDS / 2) {
      double value = samples.smoothedAt(at);
      double bulge = value - first - slope * (at - from);
      if (Math.abs(bulge) > minBulge && Math.signum(bulge) * (value - first) > minBulge) {
        return true;
      }
    }
    return false;
  }

  private double height(Candidate wave) {
    return samples.peakToPeak(wave.seconds() - T_FROM_SECONDS, wave.seconds() + T_FROM_SECONDS);
  }

  /// Whether the wave at `index` is a companion of the beat at `neighbour`: it is close to the
  /// beat, isn't a beat itself, has a different and blunter shape, and the pair recurs nearby.
  private boolean accompanies(int index, int neighbour) {
    if (neighbour < 0 || neighbour == waves.size()) {
      return false;
    }
    Candidate wave = waves.get(index);
    Candidate beat = waves.get(neighbour);
    double distance = wave.seconds() - beat.seconds();
    boolean close =
        Math.abs(distance) <= NEAR_SECONDS
            || (Math.abs(distance) <= FAR_SECONDS && lacksTWave(wave));
    // The pairing must recur in both directions: most similar beats have this companion, and most
    // similar waves have this beat beside them.
    return close
        && !(distance > 0 && (isBeatAfter(wave, beat) || isComplexAfter(wave, beat)))
        && wave.shape().distance(beat.shape()) > MIN_OTHER_SHAPE_DISTANCE
        && isBlunter(wave, beat)
        && recurs(neighbour, wave, MIN_BEATS)
        && recurs(index, beat, /* minPairs= */ 1);
  }

  /// Whether a wave is no more than slightly sharper than a beat, and is less prominent.
  /// *Prominence* is sharpness cubed times strength. It weights sharpness more than strength,
  /// because a T wave can be taller than its beat.
  private static boolean isBlunter(Candidate wave, Candidate beat) {
    double sharpness = wave.sharpness() / beat.sharpness();
    return sharpness < MAX_SHARPNESS_RATIO
        && sharpness * sharpness * sharpness * wave.strength() / beat.strength()
            < MAX_PROMINENCE_RATIO;
  }

  private boolean lacksTWave(Candidate wave) {
    double at = wave.seconds();
    return samples.peakToPeak(at + T_FROM_SECONDS, at + T_TO_SECONDS)
        < MIN_T_HEIGHT_RATIO * height(wave);
  }

  /// Whether the pairing of the wave at `index` with `partner` recurs. This finds the nearby waves
  /// that resemble the wave at `index`, and checks that most of them have a shape like `partner` at
  /// the same time offset. It examines the signal itself, so those shapes needn't have been
  /// detected as beats.
  ///
  /// @param minPairs the minimum number of such pairs, including this one
  private boolean recurs(int index, Candidate partner, int minPairs) {
    Candidate wave = waves.get(index);
    double distance = partner.seconds() - wave.seconds();
    // Two shapes count as the same if their shape distance is below this.
    double same =
        Math.min(
            MAX_SAME_SHAPE_DISTANCE,
            SAME_KIND_DISTANCE_RATIO * wave.shape().distance(partner.shape()));
    int alike = 0;
    int accompanied = 0;
    for (int i = Math.max(0, index - NEARBY_WAVES);
        i <= index + NEARBY_WAVES && i < waves.size();
        i++) {
      if (waves.get(i).shape().distance(wave.shape()) < same) {
        alike++;
        double due = waves.get(i).seconds() + distance;
        accompanied +=
            partner.shape().distanceNear(samples, due, SAME_DISTANCE_SECONDS) < same ? 1 : 0;
      }
    }
    return accompanied >= Math.max(minPairs, MIN_SHARE * alike);
  }
}
