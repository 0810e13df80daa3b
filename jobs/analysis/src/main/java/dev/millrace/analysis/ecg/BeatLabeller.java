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
/// A beat's interval is the RR interval that ends with it, and the "usual" interval is a running
/// median of the nearby intervals. Most thresholds are relative to the usual interval: if that is 1
/// s, shortening by 0.2 gives an interval of 0.8 s.
final class BeatLabeller {
  private static final int HELD_BEATS = 24_000;

  /// The number of beats of context needed on each side to label a beat.
  private static final int MARGIN_BEATS = TachycardiaRuns.MAX_BEATS + 100;

  private static final int NEARBY = 8;

  /// A beat is early if its interval shortens by a fraction that is this multiple of the jitter
  /// (the local beat-to-beat variation). The fraction is clamped between `MIN_FALL` and `MAX_FALL`.
  private static final double TIMES_JITTER = 6;

  private static final double MIN_FALL = 0.1;
  private static final double MAX_FALL = 0.2;

  /// A beat with an unusual shape needs less evidence to be early: an interval that shortens by
  /// this fraction, or a pause after it.
  private static final double FALL_OF_OTHER_SHAPE = 0.05;

  private static final double PAUSE = 1.12;

  /// In an irregular rhythm, a beat with an unusual shape counts as early unless its interval
  /// reaches this multiple of the usual one.
  private static final double LATE = 1.1;

  /// Thresholds for the correlation with the usual P wave. Above `SAME_P`, a beat has the usual P
  /// wave. Below `OTHER_P`, its P wave is absent or different.
  private static final double SAME_P = 0.75;

  private static final double OTHER_P = 0.5;

  /// A beat with a different P wave is early if its interval shortens by this fraction.
  private static final double FALL_WITH_OTHER_P = 0.07;

  /// A beat whose shape deviates this much and which has no P wave is ventricular, even if it is
  /// barely early.
  private static final double CLEARLY_OTHER = 1.5;

  /// In an irregular rhythm, even normally conducted beats vary in shape. A shape deviation below
  /// this value doesn't make a beat ventricular.
  private static final double ABERRANT = 1.2;

  /// A beat that follows an early beat is also early if its interval is at most this fraction of
  /// the usual one.
  private static final double STILL_EARLY = 0.87;

  /// If two intervals together are shorter than this multiple of the usual one, the beat between
  /// them is an interpolated extra beat. It does not make the next beat early.
  private static final double INTERPOLATED = 1.25;

  /// A fast run of more than this many beats counts as a rhythm of its own, so its beats are not
  /// labelled early.
  private static final int MAX_EARLY_RUN = 200;

  /// An interval of at least this multiple of the usual one may hide a missed beat, so it doesn't
  /// count as a normal-to-normal (NN) interval.
  private static final double LONGEST_NN = 1.6;

  private final Consumer<Beat> next;
  private final List<Qrs> beats = new ArrayList<>();

  /// The index of the first buffered beat that has not been passed on yet.
  private int first;

  private BeatLabel previous = BeatLabel.OTHER;

  /// The usual interval at the last normal beat.
  private double lastUsual;

  BeatLabeller(Consumer<Beat> next) {
    this.next = next;
  }

  void add(Qrs beat) {
    beats.add(beat);
    if (beats.size() == HELD_BEATS) {
      new Series().pass(HELD_BEATS - MARGIN_BEATS);
      beats.subList(0, HELD_BEATS - 2 * MARGIN_BEATS).clear();
      first = MARGIN_BEATS;
    }
  }

  void finish() {
    new Series().pass(beats.size());
  }

  /// The statistics derived from the buffered beats, which are used to label one batch.
  private final class Series {
    private final double[] intervals = beats.stream().mapToDouble(Qrs::intervalSeconds).toArray();
    private final int[] runs = TachycardiaRuns.lengths(intervals);
    private final RhythmClassifier classifier = new RhythmClassifier(beats, intervals, runs);

    private final double[] usual = usualIntervals();

    void pass(int end) {
      for (int i = first; i < end; i++) {
        Qrs beat = beats.get(i);
        Beat.Kind kind = classifier.kind(i);
        BeatLabel label = label(i, kind);
        boolean normal =
            label == BeatLabel.NORMAL
                && previous == BeatLabel.NORMAL
                && intervals[i] > 0
                && (kind == Beat.Kind.IRREGULAR || !(intervals[i] >= LONGEST_NN * usual[i]));
        boolean fast =
            label.isEarly()
                || (runs[i] > 0 && kind == Beat.Kind.REGULAR && !classifier.followsBreathing(i));
        next.accept(
            new Beat(
                beat.seconds(),
                beat.lead(),
                intervals[i],
                label,
                normal,
                fast,
                classifier.isFibrillating(i),
                classifier.isUndecided(i),
                kind));

        previous = label;
        lastUsual = label == BeatLabel.NORMAL && usual[i] > 0 ? usual[i] : lastUsual;
      }
    }

    /// Returns the usual interval around each beat, as a running median of the means of two
    /// successive intervals. An early beat and its compensatory pause leave that mean unchanged.
    private double[] usualIntervals() {
      double[] means = new double[intervals.length];
      Arrays.setAll(
          means,
          i -> i == 0 || runs[i] > 2 || runs[i - 1] > 2 ? Double.NaN : (at(i - 1) + at(i)) / 2);
      return Medians.movingMedian(means, NEARBY);
    }

    private BeatLabel label(int i, Beat.Kind kind) {
      if (kind == Beat.Kind.NOISY) {
        return BeatLabel.OTHER;
      }
      if (beats.get(i).hasOtherShape()) {
        return beats.get(i).inWideTachycardia() || isEarlyOfOtherShape(i, kind)
            ? BeatLabel.EARLY_OTHER_SHAPE
            : BeatLabel.OTHER;
      }
      if (kind == Beat.Kind.IRREGULAR || classifier.followsBreathing(i)) {
        return BeatLabel.NORMAL;
      }
      if (runs[i] > MAX_EARLY_RUN) {
        return BeatLabel.OTHER;
      }
      return runs[i] > 0 || isEarly(i) ? BeatLabel.EARLY : BeatLabel.NORMAL;
    }

    private boolean isEarlyOfOtherShape(int i, Beat.Kind kind) {
      Qrs beat = beats.get(i);
      // A beat that follows its P wave almost on time is a fusion beat, or is conducted aberrantly.
      if ((beat.atrialLikeness() > SAME_P && at(i) > (1 - MIN_FALL) * usual[i] && runs[i] == 0)
          || (kind == Beat.Kind.IRREGULAR
              && beat.deviation() < (at(i) > (1 - MIN_FALL) * usual[i] ? CLEARLY_OTHER : ABERRANT)
              && beat.pacing() == Qrs.Pacing.NONE)) {
        return false;
      }
      if (previous == BeatLabel.NORMAL
          && kind == Beat.Kind.REGULAR
          && beat.deviation() > CLEARLY_OTHER
          && beat.atrialLikeness() < OTHER_P
          && beat.pacing() != Qrs.Pacing.SPIKE
          && at(i) < LATE * usual[i]) {
        return true;
      }
      double expected =
          previous == BeatLabel.EARLY_OTHER_SHAPE ? Math.max(usual[i], lastUsual) : usual[i];
      return runs[i] > 0
          || at(i) <= (1 - FALL_OF_OTHER_SHAPE) * expected
          || (at(i) < LATE * usual[i]
              && (kind == Beat.Kind.IRREGULAR || at(i + 1) >= PAUSE * at(i)));
    }

    /// Whether a beat with the usual shape is early. Breathing also shortens the intervals, but
    /// gradually and without a pause afterward.
    private boolean isEarly(int i) {
      double fall = TIMES_JITTER * classifier.jitter(i);
      double share = 1 - (fall < MAX_FALL ? Math.max(MIN_FALL, fall) : MAX_FALL);
      boolean sudden = !(at(i) > share * at(i - 1));
      boolean pause = !(at(i) > share * at(i + 1));
      if (at(i) <= (1 - MAX_FALL) * usual[i]) {

        boolean interpolated =
            previous != BeatLabel.NORMAL && at(i - 1) + at(i) < INTERPOLATED * usual[i];
        return !interpolated && (sudden || previous.isEarly());
      }
      if (previous == BeatLabel.EARLY && at(i) <= STILL_EARLY * usual[i]) {
        return true;
      }
      return (sudden && pause && at(i) <= (1 - MIN_FALL) * usual[i])
          || (hasOtherP(i)
              && at(i) <= (1 - FALL_WITH_OTHER_P) * Math.min(usual[i], at(i - 1))
              && at(i + 1) >= PAUSE * at(i));
    }

    private boolean hasOtherP(int i) {
      return classifier.atrialLikeness(i) > SAME_P && beats.get(i).atrialLikeness() < OTHER_P;
    }

    private double at(int i) {
      return i >= 0 && i < intervals.length ? intervals[i] : Double.NaN;
    }
  }
}
