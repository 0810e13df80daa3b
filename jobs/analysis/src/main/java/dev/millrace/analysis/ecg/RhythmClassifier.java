package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import dev.millrace.analysis.qrs.Qrs;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Classifies the heart rhythm around each beat of a series as regular, irregular, paced or noisy,
/// and decides which beats are in atrial fibrillation.
///
/// Irregularity is measured by *jitter*. An RR interval (the time between two beats) is compared
/// with each of the three intervals before it, and its jitter is the smallest relative difference.
/// For example, 800 ms after 880, 600 and 1000 ms has a jitter of 0.1. Early beats leave the median
/// jitter low, even when every second or third beat is early.
///
/// Jitter is computed only from *plain* intervals. An interval is plain if it lies between two
/// beats of the usual shape, and is not premature, noisy or a pause.
///
/// Deep breathing also raises the jitter. It differs from fibrillation in two ways: the intervals
/// follow an [IntervalPattern], and the P waves (the atrial waves that precede each beat) remain.
/// `Qrs.atrialLikeness` is the correlation of a beat's P wave with those of nearby beats. It is NaN
/// if the recording has no ECG waveform.
final class RhythmClassifier {
  /// The number of earlier intervals with which each interval is compared.
  private static final int LAGS = 3;

  /// The number of values on each side that a moving median covers.
  private static final int WINDOW_RADIUS = 20;

  /// A sequence of beats is irregular if its jitter exceeds `MIN_IRREGULAR_JITTER`. If P waves are
  /// absent, the lower `JITTER_WITHOUT_P` applies instead.
  private static final double MIN_IRREGULAR_JITTER = 0.07;

  private static final double JITTER_WITHOUT_P = 0.042;

  /// P waves are considered absent if their correlation is below this value.
  private static final double ABSENT_P_CORRELATION = 0.7;

  /// An irregular sequence continues while its jitter stays above this fraction of the jitter
  /// limit. For this purpose, the limit is `JITTER_WITHOUT_P` whenever the P waves' correlation is
  /// below `STEADY_P_CORRELATION`, and not only when they are absent.
  private static final double END_SHARE = 0.6;

  /// P waves are considered steady if their correlation reaches this value.
  private static final double STEADY_P_CORRELATION = 0.9;

  /// The fraction of an irregular sequence's beats that must reach the jitter limit.
  private static final double MIN_SHARE = 0.3;

  /// An interval of at least this multiple of the median is a pause, and is excluded from the
  /// jitter.
  private static final double PAUSE_RATIO = 1.9;

  /// Wide beats are considered paced if their intervals stay this close to a constant.
  private static final double PACED_TOLERANCE_SECONDS = 0.002;

  private static final int PACED_WINDOW_RADIUS = 4;

  /// Below this jitter, a rhythm is a steady one with early beats, and not atrial fibrillation.
  private static final double MIN_FIBRILLATION_JITTER = 0.02;

  /// The fraction of plain intervals that `isMostlyPlain` requires.
  private static final double MIN_PLAIN_SHARE = 0.8;

  /// Breathing doesn't shorten an interval to less than this share of the median.
  private static final double SHORTEST_BY_BREATHING = 0.65;

  /// If the median interval is longer than this, [FibrillationDetector] misses some or all of a
  /// fibrillation.
  private static final double SLOW_SECONDS = 0.85;

  private final List<Qrs> beats;
  private final boolean[] premature;

  /// Tests whether the plain intervals change smoothly or repeat periodically.
  private final IntervalPattern pattern;

  /// Like `pattern`, but including the premature beats, which may themselves recur regularly.
  private final IntervalPattern withPremature;

  /// The median RR interval around each beat, in seconds.
  private final double[] medians;

  private final double[] jitter;
  private final double[] pWaveCorrelation;
  private final boolean[] irregular;
  private final boolean[] breathing;
  private final boolean[] fibrillating;

  /// Positive for each beat whose rhythm appears to come from a pacemaker.
  private final double[] paced;

  /// Classifies all the beats. It first marks the beats with high jitter as irregular, and unmarks
  /// those that breathing explains. It then checks each fast run (a series of fast beats that
  /// starts or ends suddenly) separately, and finally looks for fibrillation.
  ///
  /// If the recording has no ECG waveform, premature beats can't be recognized by their shape, so
  /// `PrematurePairs` finds them from their timing.
  ///
  /// @param intervals the RR interval before each beat
  /// @param runs for each beat, the length of the fast run that it belongs to, or 0 (see
  ///   [TachycardiaRuns#lengths])
  RhythmClassifier(List<Qrs> beats, double[] intervals, int[] runs) {
    this.beats = beats;
    this.medians = Medians.movingMedian(intervals, WINDOW_RADIUS);
    this.premature =
        beats.stream().allMatch(beat -> Double.isNaN(beat.atrialLikeness()))
            ? PrematurePairs.find(intervals)
            : new boolean[intervals.length];
    int[] plain = IntStream.range(1, beats.size()).filter(this::endsPlainInterval).toArray();
    this.jitter = localMedians(plain, jitters(plain, intervals));
    this.pWaveCorrelation =
        localMedians(
            plain, Arrays.stream(plain).mapToDouble(i -> beats.get(i).atrialLikeness()).toArray());
    this.irregular = findIrregular();
    this.paced = findPaced(intervals);
    // Blank all but the plain intervals for `pattern`. Then fill the premature ones back in for
    // `withPremature`.
    double[] plainIntervals = new double[intervals.length];
    Arrays.setAll(plainIntervals, i -> i > 0 && endsPlainInterval(i) ? intervals[i] : Double.NaN);
    this.pattern = new IntervalPattern(plainIntervals, premature);
    Arrays.setAll(plainIntervals, i -> premature[i] ? intervals[i] : plainIntervals[i]);
    this.withPremature =
        IntStream.range(0, intervals.length).anyMatch(i -> premature[i])
            ? new IntervalPattern(plainIntervals, premature)
            : pattern;
    this.breathing = new boolean[intervals.length];
    // Breathing explains an irregular beat if the intervals change smoothly, and P waves aren't
    // known to be absent. The negated comparison also holds for a NaN correlation.
    for (int i = 0; i < intervals.length; i++) {
      if (irregular[i] && !(pWaveCorrelation[i] < ABSENT_P_CORRELATION) && pattern.isSmooth(i)) {
        irregular[i] = false;
        breathing[i] = !premature[i] && intervals[i] > SHORTEST_BY_BREATHING * medians[i];
      }
    }
    // Step from one fast run to the next, and check those that are long enough to have a jitter.
    for (int i = 0; i < runs.length; i += Math.max(1, runs[i])) {
      if (runs[i] > 2 * LAGS) {
        markRunIfIrregular(i, Math.min(i + runs[i], runs.length), intervals);
      }
    }
    this.fibrillating = findFibrillation(intervals, plain);
    markEpisodesIrregular();
  }

  Beat.Kind kind(int beat) {
    if (beats.get(beat).noisy()) {
      return Beat.Kind.NOISY;
    }
    if (paced[beat] > 0) {
      return Beat.Kind.PACED;
    }
    return irregular[beat] ? Beat.Kind.IRREGULAR : Beat.Kind.REGULAR;
  }

  /// Whether a beat is in atrial fibrillation, even if the signal is noisy.
  boolean isFibrillating(int beat) {
    return fibrillating[beat];
  }

  /// Whether the intervals around a beat vary without an explanation, but the heart rate is too
  /// slow for [FibrillationDetector] to tell whether that is atrial fibrillation.
  boolean isUndecided(int beat) {
    return !fibrillating[beat]
        && medians[beat] > SLOW_SECONDS
        && (irregular[beat] || jitter[beat] > JITTER_WITHOUT_P)
        && !(pWaveCorrelation[beat] >= STEADY_P_CORRELATION)
        && !hasPattern(beat);
  }

  private boolean hasPattern(int beat) {
    return pattern.isSmooth(beat) || pattern.isPeriodic(beat) || withPremature.isPeriodic(beat);
  }

  /// Whether deep breathing explains the length of a beat's interval.
  boolean followsBreathing(int beat) {
    return breathing[beat];
  }

  /// The median jitter around a beat. NaN if the series has too few intervals.
  double jitter(int beat) {
    return jitter[beat];
  }

  /// The median correlation of the P waves around a beat. NaN if the recording has no ECG waveform.
  double pWaveCorrelation(int beat) {
    return pWaveCorrelation[beat];
  }

  private boolean endsPlainInterval(int index) {
    Qrs beat = beats.get(index);
    return !premature[index]
        && !beat.hasOtherShape()
        && !beats.get(index - 1).hasOtherShape()
        && !beat.noisy()
        && beat.intervalSeconds() < PAUSE_RATIO * medians[index];
  }

  /// Returns the jitter of each plain interval, or NaN where there are too few intervals to
  /// compare. `plain` holds the indexes of the plain intervals.
  private static double[] jitters(int[] plain, double[] intervals) {
    double[] jitters = new double[plain.length];
    Arrays.fill(jitters, Double.NaN);
    for (int i = LAGS; i < plain.length && plain.length >= 2 * LAGS; i++) {
      jitters[i] = Double.POSITIVE_INFINITY;
      for (int lag = 1; lag <= LAGS; lag++) {
        jitters[i] =
            Math.min(jitters[i], Math.abs(1 - intervals[plain[i - lag]] / intervals[plain[i]]));
      }
    }
    return jitters;
  }

  /// Returns, for each beat, the median of `values` over the nearby plain intervals.
  ///
  /// @param plain the indexes of the beats that end a plain interval
  /// @param values one value for each element of `plain`
  private double[] localMedians(int[] plain, double[] values) {
    double[] ofPlain = Medians.movingMedian(values, WINDOW_RADIUS);
    // Each beat takes the median of the first plain interval at or after it, or else of the last.
    double[] ofAll = new double[beats.size()];
    for (int i = 0, next = 0; i < ofAll.length; i++) {
      next += next + 1 < plain.length && plain[next] < i ? 1 : 0;
      ofAll[i] = plain.length == 0 ? Double.NaN : ofPlain[next];
    }
    return ofAll;
  }

  /// Returns, for each beat, whether it is in an irregular sequence. The jitter of such a sequence
  /// stays above `END_SHARE` of the limit throughout, and exceeds the full limit for more than
  /// `MIN_SHARE` of its beats.
  private boolean[] findIrregular() {
    boolean[] found = new boolean[beats.size()];
    // The current candidate sequence starts at `from`, and `reached` of its beats exceed the full
    // limit. The extra round at `found.length` ends the last sequence.
    int from = 0;
    int reached = 0;
    for (int i = 0; i <= found.length; i++) {
      if (i < found.length && jitter[i] > END_SHARE * jitterLimit(i, STEADY_P_CORRELATION)) {
        reached += jitter[i] > jitterLimit(i, ABSENT_P_CORRELATION) ? 1 : 0;
      } else {
        if (reached > MIN_SHARE * (i - from)) {
          // Widen the marked stretch on both sides, because the moving median of the jitter lags:
          // it rises only once most of its window is irregular.
          Arrays.fill(
              found,
              Math.max(0, from - WINDOW_RADIUS / 2),
              Math.min(found.length, i + WINDOW_RADIUS / 2),
              true);
        }
        from = i + 1;
        reached = 0;
      }
    }
    return found;
  }

  /// Returns, for each beat, whether it is in atrial fibrillation. [FibrillationDetector] proposes
  /// the beats. A proposed beat is always accepted if its rhythm is irregular and P waves are
  /// absent.
  ///
  /// Any other proposed beat is accepted only if no lasting pattern explains the intervals, and the
  /// rhythm is either irregular or *scattered*. Scattered means that all of the following hold:
  /// - The detector also finds fibrillation in the plain intervals alone.
  /// - Most nearby intervals are plain.
  /// - The jitter is too high for a steady rhythm with early beats.
  /// - There are no steady P waves.
  private boolean[] findFibrillation(double[] intervals, int[] plain) {
    boolean[] found = FibrillationDetector.detect(intervals);
    if (IntStream.range(0, found.length).noneMatch(i -> found[i])) {
      return found;
    }
    boolean[] inPlain =
        FibrillationDetector.detect(Arrays.stream(plain).mapToDouble(i -> intervals[i]).toArray());
    double[] confirmed =
        localMedians(
            plain, IntStream.range(0, plain.length).mapToDouble(i -> inPlain[i] ? 1 : 0).toArray());
    // The moving median of 0s and 1s acts as a majority vote, here and in `confirmed`. A beat with
    // a pattern votes 1, and a proposed beat without one votes 0. All others abstain with NaN.
    double[] patterns = new double[found.length];
    Arrays.setAll(patterns, i -> hasPattern(i) ? 1 : found[i] ? 0 : Double.NaN);
    // Require a lasting pattern, because a long fibrillation has brief ones by chance.
    double[] lastingPatterns = Medians.movingMedian(patterns, 4 * WINDOW_RADIUS);
    double[] lastingJitter = Medians.movingMedian(jitter, 2 * WINDOW_RADIUS);
    for (int i = 0; i < found.length; i++) {
      boolean scattered =
          confirmed[i] > 0
              && isMostlyPlain(i)
              && lastingJitter[i] > MIN_FIBRILLATION_JITTER
              && !(pWaveCorrelation[i] >= STEADY_P_CORRELATION);
      boolean patterned = patterns[i] > 0 && lastingPatterns[i] > 0;
      found[i] &=
          (irregular[i] && pWaveCorrelation[i] < ABSENT_P_CORRELATION)
              || ((irregular[i] || scattered) && !patterned);
    }
    return found;
  }

  /// Whether most intervals around a beat are plain. Among frequent ventricular beats, the few
  /// plain intervals are far apart and look random.
  private boolean isMostlyPlain(int beat) {
    int from = Math.max(1, beat - 2 * WINDOW_RADIUS);
    int to = Math.min(beats.size(), beat + 2 * WINDOW_RADIUS);
    return IntStream.range(from, to).filter(this::endsPlainInterval).count()
        >= MIN_PLAIN_SHARE * (to - from);
  }

  /// Marks whole episodes of fibrillation as irregular, so that none of their beats counts as early
  /// even where the jitter is low.
  private void markEpisodesIrregular() {
    int from = 0;
    for (int i = 0; i <= fibrillating.length; i++) {
      if (i == fibrillating.length || !fibrillating[i]) {
        if (i > from
            && beats.get(i - 1).seconds() - beats.get(from).seconds()
                >= FibrillationEpisodes.MIN_SECONDS) {
          Arrays.fill(irregular, from, i, true);
        }
        from = i + 1;
      }
    }
  }

  /// Checks a fast run for irregularity on its own, because it may be too short to affect the
  /// surrounding medians.
  private void markRunIfIrregular(int from, int to, double[] intervals) {
    int[] plain = IntStream.range(from, to).filter(this::endsPlainInterval).toArray();
    if (Medians.of(jitters(plain, intervals)) > JITTER_WITHOUT_P) {
      Arrays.fill(irregular, from, to, true);
    }
  }

  /// Returns the jitter above which a beat is irregular. The lower limit applies if the P waves'
  /// correlation is below `minPWaveCorrelation`.
  private double jitterLimit(int beat, double minPWaveCorrelation) {
    return pWaveCorrelation[beat] < minPWaveCorrelation ? JITTER_WITHOUT_P : MIN_IRREGULAR_JITTER;
  }

  /// Returns, for each beat, 1 if most of the beats around it appear to be triggered by a
  /// pacemaker. A beat appears so if it follows a pacing spike, or if wide beats are the usual
  /// shape and their intervals are almost exactly constant.
  private double[] findPaced(double[] intervals) {
    double[] values = new double[intervals.length];
    // `values` first holds each interval's deviation from the median, and then each beat's vote.
    Arrays.setAll(values, i -> Math.abs(intervals[i] - medians[i]));
    double[] scatter = Medians.movingMedian(values, 2 * WINDOW_RADIUS);
    Arrays.setAll(
        values,
        i ->
            switch (beats.get(i).pacing()) {
              case NONE -> 0;
              case WIDE ->
                  beats.size() > WINDOW_RADIUS
                          && !beats.get(i).hasOtherShape()
                          && scatter[i] < PACED_TOLERANCE_SECONDS
                      ? 1
                      : 0;
              case SPIKE -> 1;
            });
    return Medians.movingMedian(values, PACED_WINDOW_RADIUS);
  }
}
