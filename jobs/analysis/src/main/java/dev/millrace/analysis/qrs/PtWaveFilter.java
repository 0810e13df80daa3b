package dev.millrace.analysis.qrs;

import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Removes P and T waves that are sharp enough to be mistaken for beats from the waves detected in
/// one ECG lead.
///
/// Such a wave, called a *companion*, accompanies successive beats at a constant distance that is
/// too short for the heart to beat again. For example, a blunt wave 0.25 s after every beat is a T
/// wave. A removed wave that could also be a real early beat is remembered as *doubtful*. A wave's
/// strength and sharpness are defined in `Candidate`.
final class PtWaveFilter {
  /// A real early beat that recurs comes more than this long after the normal beat, so a closer
  /// wave may be a companion.
  private static final double NEAR_SECONDS = 0.34;

  /// A wave between `NEAR_SECONDS` and this distance from a beat can be a companion only if no T
  /// wave follows it.
  private static final double FAR_SECONDS = 0.46;

  private static final double T_FROM_SECONDS = 0.12;
  private static final double T_TO_SECONDS = 0.32;
  private static final double OPPOSITE_FROM_SECONDS = 0.2;
  private static final double OPPOSITE_TO_SECONDS = 0.29;
  private static final double ALONE_SECONDS = 3;

  /// A wave at least `AFTER_T_SECONDS` after a beat leaves room for that beat's T wave, which ends
  /// `ONSET_SECONDS` before the wave.
  private static final double AFTER_T_SECONDS = 0.3;

  private static final double ONSET_SECONDS = 0.08;
  private static final double T_END_SECONDS = 0.38;

  /// The fine details of a wave are trusted only if the background noise is below this fraction of
  /// the beat's strength.
  private static final double MAX_BACKGROUND_RATIO = 0.1;

  /// Minimum heights as fractions of a beat's height: `MIN_OWN_T_HEIGHT_RATIO` for its own T wave,
  /// and `MIN_BEAT_HEIGHT_RATIO` for a following wave to be a beat.
  private static final double MIN_OWN_T_HEIGHT_RATIO = 0.08;

  private static final double MIN_BEAT_HEIGHT_RATIO = 0.5;

  /// A T wave must be taller than this fraction of its beat's height.
  private static final double MIN_T_HEIGHT_RATIO = 0.15;

  private static final double SIMILAR_HEIGHT_RATIO = 0.7;

  private static final double SAME_DISTANCE_SECONDS = 0.025;

  /// The greatest [Shape#distance] between two waves of one kind.
  private static final double MAX_SAME_SHAPE_DISTANCE = 0.55;

  /// The minimum distance between the shapes of a companion and its beat. The beats of a fast run
  /// are more similar than this.
  private static final double MIN_OTHER_SHAPE_DISTANCE = 0.2;

  /// To count as the same kind of wave, two shapes must also be closer than this fraction of the
  /// shape distance between the companion and its beat.
  private static final double SAME_KIND_DISTANCE_RATIO = 0.7;

  /// A companion has at most `MAX_SHARPNESS_RATIO` times its beat's sharpness, and at most
  /// `MAX_PROMINENCE_RATIO` times its prominence (see `isBlunter`).
  private static final double MAX_SHARPNESS_RATIO = 1.05;

  private static final double MAX_PROMINENCE_RATIO = 0.85;

  private static final int NEARBY_WAVES = 12;

  /// A pairing of beat and companion recurs if at least this fraction of the similar waves nearby
  /// have the same partner.
  private static final double MIN_SHARE = 0.7;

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

  private record Pair(Shape companion, Shape beat) {}

  PtWaveFilter(LeadSamples samples) {
    this.samples = samples;
  }

  /// Returns the waves that are beats, with the companions removed. Companions found in earlier
  /// calls are remembered.
  List<Candidate> removeFrom(List<Candidate> chosen) {
    waves = chosen;
    for (int i = 0; i < waves.size(); i++) {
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

  /// Whether a wave that may be an early beat was removed after the beat at about this time.
  boolean precedesPossibleEarlyBeat(double seconds) {
    return !beatsBeforeDoubtfulWaves
        .subSet(seconds - Lead.SAME_BEAT_SECONDS, seconds + Lead.SAME_BEAT_SECONDS)
        .isEmpty();
  }

  /// Whether a wave resembles a known companion nearby. A P wave can also occur alone, when its
  /// beat is blocked or falls beyond the end of the block.
  private boolean isCompanion(Candidate wave) {
    return companionsByTime
        .subMap(wave.seconds() - ALONE_SECONDS, wave.seconds() + ALONE_SECONDS)
        .values()
        .stream()
        .anyMatch(pair ->
            wave.shape().distance(pair.companion)
                < Math.min(MIN_OTHER_SHAPE_DISTANCE, wave.shape().distance(pair.beat)));
  }

  /// Whether a wave at the place of a T wave is a ventricular beat: it is about as tall as the beat
  /// before it, and has a broad T wave of its own, with the opposite sign.
  boolean isBeatAfter(Candidate wave, Candidate beat) {
    double seconds = wave.seconds();
    double base = samples.at(seconds + T_FROM_SECONDS);
    double height = samples.at(seconds) - base;
    if (height(wave) > MIN_BEAT_HEIGHT_RATIO * height(beat) && isComplexAfter(wave, beat)) {
      return true;
    }
    for (double after = OPPOSITE_FROM_SECONDS;
        after < OPPOSITE_TO_SECONDS;
        after += SAME_DISTANCE_SECONDS) {
      double value = samples.at(seconds + after);
      if (!((base - value) / height > MIN_T_HEIGHT_RATIO
          && (samples.at(seconds + FAR_SECONDS) - value) / height > MIN_T_HEIGHT_RATIO)) {
        return false;
      }
    }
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

  /// Whether the trace crosses the baseline soon after a wave, and returns.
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

  /// Whether the signal departs by more than `minBulge` from the straight line joining its values
  /// at `from` and `to`. The foot of a broad wave also lies below that line, so the signal must
  /// depart as far from its starting level too.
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
    return close
        && !(distance > 0 && (isBeatAfter(wave, beat) || isComplexAfter(wave, beat)))
        && wave.shape().distance(beat.shape()) > MIN_OTHER_SHAPE_DISTANCE
        && isBlunter(wave, beat)
        && recurs(neighbour, wave, MIN_BEATS)
        && recurs(index, beat, 1);
  }

  /// Whether a wave is blunter and less prominent than a beat. Prominence weights sharpness more
  /// than strength, because a T wave can be taller than its beat.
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

  /// Whether most waves like the one at `index` have a similar partner at the same distance,
  /// whether or not that partner was chosen as a beat.
  private boolean recurs(int index, Candidate partner, int minPairs) {
    Candidate wave = waves.get(index);
    double distance = partner.seconds() - wave.seconds();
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
