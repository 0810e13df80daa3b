package dev.millrace.analysis.qrs;

import java.util.List;
import java.util.stream.IntStream;

/// The typical shape of a set of reference heartbeats and their P waves. It is used to decide
/// whether much weaker waves in the same ECG lead are small beats, or only P waves or noise.
///
/// In an ECG, a small P wave precedes each beat, and a broad T wave follows it. A wave's *strength*
/// measures how steep its slopes are. Its *frequency* is `Shape.equivalentHertz`, which is higher
/// for narrower waves. A [Candidate] is a wave that may be a beat.
final class BeatModel {
  /// Correlation thresholds. Waves are considered to be of one kind if their correlation with their
  /// median shape reaches `SAME_KIND_CORRELATION`. A wave has the same form as the reference beats
  /// if its correlation with them reaches `SAME_FORM_CORRELATION`.
  private static final double SAME_KIND_CORRELATION = 0.8;

  private static final double SAME_FORM_CORRELATION = 0.98;

  /// The reference beats are trusted not to be artefacts if most of them reach this correlation
  /// with at least two of the beats around them (`BeatDetector.similarity`).
  private static final double MIN_TRUSTED_CORRELATION = 0.93;

  /// A wave is treated as a P wave only if its [Shape#distance] from the P waves of the reference
  /// beats is below this limit.
  private static final double MAX_P_WAVE_DISTANCE = 0.6;

  /// A wave is *faint* if it has at most this fraction of a beat's strength. A stronger wave is
  /// always kept, unless it matches the reference P waves.
  private static final double FAINT_STRENGTH_RATIO = 0.3;

  /// Faint waves are judged by their common shape if there are at least this many in a row.
  private static final int MIN_FAINT_WAVES = 8;

  /// Isolated waves weaker than this fraction of a beat are *stray* noise, unless they resemble a
  /// beat. Counting one as a beat would split a long pause between beats into two short ones.
  private static final double STRAY_STRENGTH_RATIO = 0.06;

  /// Below this fraction of a beat, noise may resemble a beat by chance, so a wave must have
  /// exactly the beat's form.
  private static final double NOISE_STRENGTH_RATIO = 0.03;

  /// A P wave's frequency stays below `MAX_P_WAVE_HERTZ`, and below `MAX_P_WAVE_FREQUENCY_RATIO`
  /// times the frequency of its beat.
  private static final double MAX_P_WAVE_HERTZ = 8;

  private static final double MAX_P_WAVE_FREQUENCY_RATIO = 0.9;

  /// Weak waves whose frequency exceeds this multiple of the model's are narrow, normal beats. They
  /// only look weak because the reference beats are large ventricular ones.
  private static final double NARROWER_FREQUENCY_RATIO = 1.25;

  /// A real beat is followed, after `T_SECONDS`, by a T wave of at least `T_SHARE` times its size.
  private static final double T_SECONDS = 0.27;

  private static final double T_SHARE = 0.2;

  // The widths of the windows in which shapes are taken from the unfiltered signal. The first is
  // used for P waves and for everything that is compared with them, and the second for T waves.
  private static final double P_WIDTH_SECONDS = 0.14;
  private static final double T_WIDTH_SECONDS = 0.26;

  /// The number of consecutive weak waves, including the one in question, that are judged together.
  private static final int NEARBY_WAVES = 9;

  /// The median strength of the reference beats.
  final double strength;

  private final Shape medianBeatShape;

  /// The median shape of the reference beats in the unfiltered signal.
  private final Shape unfiltered;

  /// Whether the reference beats resemble each other enough not to be artefacts.
  private final boolean trusted;

  /// The median shapes of the signal from 100 to 340 ms before the reference beats, in steps of 5
  /// ms. This is where their P waves are expected.
  private final List<Shape> pWaveShapes;

  BeatModel(List<Candidate> beats, LeadSamples samples) {
    this.strength = Medians.of(beats.stream().mapToDouble(Candidate::strength).toArray());
    this.medianBeatShape = median(beats);
    this.unfiltered = median(beats, samples, /* afterSeconds= */ 0, P_WIDTH_SECONDS);
    this.trusted =
        Medians.of(
                IntStream.range(0, beats.size())
                    .mapToDouble(i -> BeatDetector.similarity(beats.get(i), beats, i))
                    .toArray())
            >= MIN_TRUSTED_CORRELATION;
    // Steps 20 to 68, of 5 ms each, cover 100 to 340 ms before the beats.
    this.pWaveShapes =
        IntStream.rangeClosed(20, 68)
            .mapToObj(step -> median(beats, samples, -0.005 * step, P_WIDTH_SECONDS))
            .toList();
  }

  /// Returns the real beats in a run of weak waves. Each wave is judged together with its
  /// neighbours, which cancels out noise. If the reference beats may themselves be artefacts, all
  /// the waves are kept.
  List<Candidate> beatsAmong(List<Candidate> weak, LeadSamples samples) {
    int count = Math.min(NEARBY_WAVES, weak.size());
    return IntStream.range(0, weak.size())
        .filter(i -> {
          // Take `count` waves centred on this one, shifted inwards at either end of the run.
          int from = Math.clamp(i - count / 2, 0, weak.size() - count);
          return !trusted || isBeat(weak.get(i), weak.subList(from, from + count), samples);
        })
        .mapToObj(weak::get)
        .toList();
  }

  /// Whether a weak wave is a real beat. The first rule that applies decides:
  ///
  /// 1. It is a beat if the nearby waves are alike and narrower than the reference beats, unless it
  ///    is weak enough to be stray noise.
  ///
  /// 2. It is not a beat if the nearby waves match the reference P waves.
  ///
  /// 3. It is a beat if it has the form of the reference beats, or is too strong to count as faint.
  ///
  /// 4. It is not a beat if it is weaker than `NOISE_STRENGTH_RATIO` allows.
  ///
  /// 5. In a short run, it is a beat unless it is both very weak and unlike the reference beats.
  ///
  /// 6. In a long run, the nearby waves must be alike, and either too narrow for P waves or
  ///    followed by T waves.
  private boolean isBeat(Candidate wave, List<Candidate> nearby, LeadSamples samples) {
    Shape shape = median(nearby);
    // Rule 1: narrow beats between large ventricular ones.
    if (shape.equivalentHertz() > NARROWER_FREQUENCY_RATIO * medianBeatShape.equivalentHertz()
        && wave.strength() > STRAY_STRENGTH_RATIO * strength
        && areOfOneKind(nearby, shape)) {
      return true;
    }
    // The median shape of the nearby waves in the unfiltered signal.
    Shape raw = median(nearby, samples, /* afterSeconds= */ 0, P_WIDTH_SECONDS);
    // The better of two correlations with the reference beats: that of the nearby waves' median,
    // and that of the wave itself.
    double likeBeat =
        Math.max(shape.correlation(medianBeatShape), wave.shape().correlation(medianBeatShape));
    // Rule 2: the waves are close to a reference P wave, and resemble it more than they do a beat.
    if (pWaveShapes.stream()
        .anyMatch(p ->
            p.distance(raw) < MAX_P_WAVE_DISTANCE
                && p.correlation(raw) > unfiltered.correlation(raw))) {
      return false;
    }
    // Rules 3 and 4.
    if (likeBeat >= SAME_FORM_CORRELATION || wave.strength() > FAINT_STRENGTH_RATIO * strength) {
      return true;
    }
    if (wave.strength() < NOISE_STRENGTH_RATIO * strength) {
      return false;
    }
    // Rule 5: there are too few waves to judge them by their common shape.
    if (nearby.size() < MIN_FAINT_WAVES) {
      return wave.strength() > STRAY_STRENGTH_RATIO * strength || likeBeat >= SAME_KIND_CORRELATION;
    }
    // Rule 6. A shape's `size()` is its amplitude.
    return areOfOneKind(nearby, shape)
        && (shape.equivalentHertz()
                > Math.min(
                    MAX_P_WAVE_HERTZ,
                    MAX_P_WAVE_FREQUENCY_RATIO * medianBeatShape.equivalentHertz())
            || median(nearby, samples, T_SECONDS, T_WIDTH_SECONDS).size() > T_SHARE * raw.size());
  }

  private static Shape median(List<Candidate> waves) {
    return Shape.median(waves.stream().map(Candidate::shape).toList());
  }

  /// Returns the median shape of the unfiltered signal in a window centred `afterSeconds` after
  /// each wave, or before it if that value is negative.
  private static Shape median(
      List<Candidate> waves, LeadSamples samples, double afterSeconds, double widthSeconds) {
    return Shape.median(
        waves.stream()
            .map(wave -> Shape.unfiltered(samples, wave.seconds() + afterSeconds, widthSeconds))
            .toList());
  }

  /// Whether the waves are alike, meaning that most of them correlate well with their median shape.
  private static boolean areOfOneKind(List<Candidate> waves, Shape median) {
    return Medians.of(
            waves.stream().mapToDouble(wave -> wave.shape().correlation(median)).toArray())
        >= SAME_KIND_CORRELATION;
  }
}
