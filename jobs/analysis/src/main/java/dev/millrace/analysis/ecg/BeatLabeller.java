package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import dev.millrace.analysis.qrs.Qrs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Labels heartbeats as normal, early or other (see `BeatLabel`) by comparing each with its
/// neighbours. It buffers several hours of beats, and labels them in batches.
///
/// A beat's *interval* is the time since the previous beat (the RR interval), and the *usual*
/// interval is a running median of the nearby ones. Most thresholds are relative to the usual
/// interval: if that is 1 s, shortening by 0.2 gives an interval of 0.8 s. Unknown intervals are
/// NaN, so `!(a > b)` is used where a test must also pass for an unknown interval.
///
/// A normal beat starts in the atria, which produce a small *P wave* just before it. A
/// *ventricular* beat starts in the ventricles instead, so it typically comes early, has an unusual
/// shape, and has no P wave. Two measurements of each beat (`Qrs`) help to tell them apart:
///
/// - `deviation` is how far its shape is from the usual one. Above 1, it counts as another shape.
/// - `atrialLikeness` is the correlation of its P wave with those of nearby beats.
final class BeatLabeller {
  private static final int BUFFERED_BEATS = 24_000;

  /// The number of beats of context needed on each side to label a beat.
  private static final int MARGIN_BEATS = TachycardiaRuns.MAX_BEATS + 100;

  private static final int MEDIAN_RADIUS_BEATS = 8;

  /// A beat is early if its interval shortens by at least this multiple of the jitter (the local
  /// beat-to-beat variation, as a fraction). The required shortening is clamped between
  /// `MIN_SHORTENING` and `MAX_SHORTENING`. For example, a jitter of 0.025 requires a shortening of
  /// 0.15.
  private static final double TIMES_JITTER = 6;

  private static final double MIN_SHORTENING = 0.1;
  private static final double MAX_SHORTENING = 0.2;

  /// A beat with an unusual shape needs less evidence to be early: an interval that shortens by
  /// this fraction, or a pause after it.
  private static final double SHORTENING_WITH_OTHER_SHAPE = 0.05;

  /// A beat is followed by a pause if the next interval is at least this multiple of its own.
  private static final double MIN_PAUSE_RATIO = 1.12;

  /// In an irregular rhythm, a beat with an unusual shape counts as early unless its interval
  /// reaches this multiple of the usual one.
  private static final double LATE_INTERVAL_RATIO = 1.1;

  /// Thresholds for the correlation with the usual P wave. Above `SAME_P_WAVE_CORRELATION`, a beat
  /// has the usual P wave. Below `OTHER_P_WAVE_CORRELATION`, its P wave is absent or different.
  private static final double SAME_P_WAVE_CORRELATION = 0.75;

  private static final double OTHER_P_WAVE_CORRELATION = 0.5;

  /// A beat with a different P wave is early if its interval shortens by this fraction.
  private static final double SHORTENING_WITH_OTHER_P = 0.07;

  /// A beat whose shape deviates this much and which has no P wave is ventricular, even if it is
  /// barely early.
  private static final double VENTRICULAR_DEVIATION = 1.5;

  /// In an irregular rhythm, even normally conducted beats vary in shape. A shape deviation below
  /// this value doesn't make a beat ventricular.
  private static final double MAX_ABERRANT_DEVIATION = 1.2;

  /// A beat that follows an early beat is also early if its interval is at most this fraction of
  /// the usual one.
  private static final double STILL_EARLY_RATIO = 0.87;

  /// If two intervals together are shorter than this multiple of the usual one, the beat between
  /// them is an interpolated extra beat. It does not make the next beat early.
  private static final double INTERPOLATED = 1.25;

  /// A fast run of more than this many beats counts as a rhythm of its own, so its beats are not
  /// labelled early.
  private static final int MAX_EARLY_RUN = 200;

  /// An interval of at least this multiple of the usual one may hide a missed beat, so it doesn't
  /// count as a normal-to-normal (NN) interval.
  private static final double LONGEST_NN = 1.6;

  /// Receives the labelled beats, in order.
  private final Consumer<Beat> next;

  private final List<Qrs> beats = new ArrayList<>();

  /// The index of the first buffered beat that has not been passed on yet.
  private int firstPendingBeat;

  private BeatLabel previousLabel = BeatLabel.OTHER;

  /// The usual interval at the last normal beat.
  private double lastMedianInterval;

  BeatLabeller(Consumer<Beat> next) {
    this.next = next;
  }

  void add(Qrs beat) {
    beats.add(beat);
    if (beats.size() == BUFFERED_BEATS) {
      // The last `MARGIN_BEATS` beats can't be labelled yet, because they lack later context. Keep
      // them for the next batch, together with the `MARGIN_BEATS` before them as earlier context.
      new Series().labelAndEmit(BUFFERED_BEATS - MARGIN_BEATS);
      beats.subList(0, BUFFERED_BEATS - 2 * MARGIN_BEATS).clear();
      firstPendingBeat = MARGIN_BEATS;
    }
  }

  void finish() {
    new Series().labelAndEmit(beats.size());
  }

  /// The statistics derived from the buffered beats, which are used to label one batch.
  private final class Series {
    private final double[] intervals = beats.stream().mapToDouble(Qrs::intervalSeconds).toArray();

    /// For each beat, the length of the run of fast beats that it belongs to, or 0.
    private final int[] runLengths = TachycardiaRuns.lengths(intervals);

    /// Says whether the rhythm around each beat is regular, irregular or noisy (its `Beat.Kind`),
    /// and whether its changes in rate merely follow the person's breathing.
    private final RhythmClassifier classifier = new RhythmClassifier(beats, intervals, runLengths);

    private final double[] medianIntervals = computeMedianIntervals();

    /// Labels the beats from `firstPendingBeat` up to `end` (exclusive), and passes them on.
    void labelAndEmit(int end) {
      for (int i = firstPendingBeat; i < end; i++) {
        Qrs beat = beats.get(i);
        Beat.Kind kind = classifier.kind(i);
        BeatLabel label = label(i, kind);
        // The interval is normal-to-normal (NN) if it is known, lies between two normal beats, and
        // isn't long enough to hide a missed beat. An irregular rhythm has no such length limit.
        boolean normalInterval =
            label == BeatLabel.NORMAL
                && previousLabel == BeatLabel.NORMAL
                && intervals[i] > 0
                && (kind == Beat.Kind.IRREGULAR
                    || !(intervals[i] >= LONGEST_NN * medianIntervals[i]));
        // A beat is fast if it is early, or is in a regular fast run that isn't due to breathing.
        boolean fast =
            label.isEarly()
                || (runLengths[i] > 0
                    && kind == Beat.Kind.REGULAR
                    && !classifier.followsBreathing(i));
        next.accept(
            new Beat(
                beat.seconds(),
                beat.lead(),
                intervals[i],
                label,
                normalInterval,
                fast,
                classifier.isFibrillating(i),
                classifier.isUndecided(i),
                kind));

        previousLabel = label;
        lastMedianInterval =
            label == BeatLabel.NORMAL && medianIntervals[i] > 0
                ? medianIntervals[i]
                : lastMedianInterval;
      }
    }

    /// Returns the usual interval around each beat, as a running median of the means of two
    /// successive intervals. An early beat and its compensatory pause leave that mean unchanged.
    /// Intervals in a fast run of more than two beats are left out, by making their means NaN.
    private double[] computeMedianIntervals() {
      double[] means = new double[intervals.length];
      Arrays.setAll(
          means,
          i ->
              i == 0 || runLengths[i] > 2 || runLengths[i - 1] > 2
                  ? Double.NaN
                  : (intervalAt(i - 1) + intervalAt(i)) / 2);
      return Medians.movingMedian(means, MEDIAN_RADIUS_BEATS);
    }

    private BeatLabel label(int i, Beat.Kind kind) {
      if (kind == Beat.Kind.NOISY) {
        return BeatLabel.OTHER;
      }
      // A wide tachycardia is a stretch of so many fast, wide beats that they form the rhythm.
      if (beats.get(i).hasOtherShape()) {
        return beats.get(i).inWideTachycardia() || isEarlyOfOtherShape(i, kind)
            ? BeatLabel.EARLY_OTHER_SHAPE
            : BeatLabel.OTHER;
      }
      // The beat has the usual shape, so only its timing counts. In these two rhythms, short
      // intervals are to be expected, and don't make a beat early.
      if (kind == Beat.Kind.IRREGULAR || classifier.followsBreathing(i)) {
        return BeatLabel.NORMAL;
      }
      if (runLengths[i] > MAX_EARLY_RUN) {
        return BeatLabel.OTHER;
      }
      return runLengths[i] > 0 || isEarly(i) ? BeatLabel.EARLY : BeatLabel.NORMAL;
    }

    /// Whether a beat with an unusual shape is an early ventricular beat.
    private boolean isEarlyOfOtherShape(int i, Beat.Kind kind) {
      Qrs beat = beats.get(i);
      // First rule out two kinds of beat, one on each side of the `||`. "Almost on time" means that
      // the interval is shortened by less than `MIN_SHORTENING`.
      //
      // 1. It has the usual P wave, is almost on time, and isn't in a fast run. Such a beat started
      //    in the atria. Its shape is unusual because it merged with a ventricular beat (fusion),
      //    or took an abnormal path through the ventricles (aberrant conduction).
      // 2. The rhythm is irregular, the beat doesn't come from a pacemaker, and its deviation is
      //    small. The limit is `VENTRICULAR_DEVIATION` if the beat is almost on time, and the lower
      //    `MAX_ABERRANT_DEVIATION` if it is earlier.
      if ((beat.atrialLikeness() > SAME_P_WAVE_CORRELATION
              && intervalAt(i) > (1 - MIN_SHORTENING) * medianIntervals[i]
              && runLengths[i] == 0)
          || (kind == Beat.Kind.IRREGULAR
              && beat.deviation()
                  < (intervalAt(i) > (1 - MIN_SHORTENING) * medianIntervals[i]
                      ? VENTRICULAR_DEVIATION
                      : MAX_ABERRANT_DEVIATION)
              && beat.pacing() == Qrs.Pacing.NONE)) {
        return false;
      }
      // After a normal beat in a regular rhythm, a very different shape without a P wave is enough,
      // unless the beat is late or follows a pacemaker's spike.
      if (previousLabel == BeatLabel.NORMAL
          && kind == Beat.Kind.REGULAR
          && beat.deviation() > VENTRICULAR_DEVIATION
          && beat.atrialLikeness() < OTHER_P_WAVE_CORRELATION
          && beat.pacing() != Qrs.Pacing.SPIKE
          && intervalAt(i) < LATE_INTERVAL_RATIO * medianIntervals[i]) {
        return true;
      }
      // Consecutive ventricular beats lower the median. After one of them, therefore, compare with
      // the median at the last normal beat if that is longer.
      double expected =
          previousLabel == BeatLabel.EARLY_OTHER_SHAPE
              ? Math.max(medianIntervals[i], lastMedianInterval)
              : medianIntervals[i];
      // The timing decides. Any one of these is enough:
      // - The beat is in a fast run.
      // - It comes at least slightly early.
      // - It isn't late, and either the rhythm is irregular or a pause follows.
      return runLengths[i] > 0
          || intervalAt(i) <= (1 - SHORTENING_WITH_OTHER_SHAPE) * expected
          || (intervalAt(i) < LATE_INTERVAL_RATIO * medianIntervals[i]
              && (kind == Beat.Kind.IRREGULAR
                  || intervalAt(i + 1) >= MIN_PAUSE_RATIO * intervalAt(i)));
    }

    /// Whether a beat with the usual shape is early. Breathing also shortens the intervals, but
    /// gradually and without a pause afterward.
    private boolean isEarly(int i) {
      // An interval is clearly shorter than another if it is at most `maxRatio` times as long. That
      // ratio is between 0.9 for a steady rhythm and 0.8 for a high or unknown (NaN) jitter.
      double shortening = TIMES_JITTER * classifier.jitter(i);
      double maxRatio =
          1 - (shortening < MAX_SHORTENING ? Math.max(MIN_SHORTENING, shortening) : MAX_SHORTENING);
      // Whether the interval is clearly shorter than the previous one, and than the next one.
      boolean sudden = !(intervalAt(i) > maxRatio * intervalAt(i - 1));
      boolean pause = !(intervalAt(i) > maxRatio * intervalAt(i + 1));
      // A very short interval needs no pause after it. It must be sudden or follow an early beat,
      // and must not be merely the remainder of an interval that an extra beat split in two.
      if (intervalAt(i) <= (1 - MAX_SHORTENING) * medianIntervals[i]) {
        boolean interpolated =
            previousLabel != BeatLabel.NORMAL
                && intervalAt(i - 1) + intervalAt(i) < INTERPOLATED * medianIntervals[i];
        return !interpolated && (sudden || previousLabel.isEarly());
      }
      if (previousLabel == BeatLabel.EARLY
          && intervalAt(i) <= STILL_EARLY_RATIO * medianIntervals[i]) {
        return true;
      }
      // A smaller shortening needs a pause after it, and must either be sudden or come with a
      // different P wave.
      return (sudden && pause && intervalAt(i) <= (1 - MIN_SHORTENING) * medianIntervals[i])
          || (hasDifferentPWave(i)
              && intervalAt(i)
                  <= (1 - SHORTENING_WITH_OTHER_P) * Math.min(medianIntervals[i], intervalAt(i - 1))
              && intervalAt(i + 1) >= MIN_PAUSE_RATIO * intervalAt(i));
    }

    /// Whether the nearby beats have a consistent P wave (`pWaveCorrelation` is the median of their
    /// `atrialLikeness`), and this beat's P wave doesn't match it.
    private boolean hasDifferentPWave(int i) {
      return classifier.pWaveCorrelation(i) > SAME_P_WAVE_CORRELATION
          && beats.get(i).atrialLikeness() < OTHER_P_WAVE_CORRELATION;
    }

    private double intervalAt(int i) {
      return i >= 0 && i < intervals.length ? intervals[i] : Double.NaN;
    }
  }
}
