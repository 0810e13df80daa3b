package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Medians;
import dev.millrace.analysis.qrs.Qrs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Labels beats by comparing each with the beats around it. It holds some hours of beats, and
/// labels them together.
final class BeatLabeller {
  private static final int HELD_BEATS = 24_000;

  /// A beat is labelled with this many beats on each side.
  private static final int MARGIN_BEATS = FastRuns.MAX_BEATS + 100;

  private static final int NEARBY = 8;

  /// A beat is early if its interval falls by this multiple of the jitter, within two bounds.
  private static final double TIMES_JITTER = 6;

  private static final double MIN_FALL = 0.1;
  private static final double MAX_FALL = 0.2;

  /// A beat of another shape needs less evidence: this fall, or a pause after it.
  private static final double FALL_OF_OTHER_SHAPE = 0.05;

  private static final double PAUSE = 1.12;

  /// Where the rhythm is irregular, a beat of another shape is early unless it comes this late.
  private static final double LATE = 1.1;

  /// A beat has the usual P wave above the first correlation with it, and has none or another under
  /// the second.
  private static final double SAME_P = 0.75;

  private static final double OTHER_P = 0.5;

  /// With another P wave, this fall is enough.
  private static final double FALL_WITH_OTHER_P = 0.07;

  /// A beat with this deviation and no P wave is ventricular, also when it is hardly early.
  private static final double CLEARLY_OTHER = 1.5;

  /// In an irregular rhythm the conducted beats vary in shape, up to this deviation.
  private static final double ABERRANT = 1.2;

  /// After an early beat, one at this share of the usual interval is early too.
  private static final double STILL_EARLY = 0.87;

  /// Two intervals within this multiple of the usual one have an extra beat between them. It does
  /// not make the next one early.
  private static final double INTERPOLATED = 1.25;

  /// The beats of a longer run are a rhythm of their own, and not early.
  private static final int MAX_EARLY_RUN = 200;

  /// An interval that is longer than the usual one by this factor may hide a beat.
  private static final double LONGEST_NN = 1.6;

  private final Consumer<Beat> next;
  private final List<Qrs> beats = new ArrayList<>();

  /// The held beats before this one were passed on.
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

  /// What is derived from the held beats.
  private final class Series {
    private final double[] intervals = beats.stream().mapToDouble(Qrs::intervalSeconds).toArray();
    private final int[] runs = FastRuns.lengths(intervals);
    private final Regularity regularity = new Regularity(beats, intervals, runs);

    private final double[] usual = usualIntervals();

    void pass(int end) {
      for (int i = first; i < end; i++) {
        Qrs beat = beats.get(i);
        Beat.Kind kind = regularity.kind(i);
        BeatLabel label = label(i, kind);
        boolean normal =
            label == BeatLabel.NORMAL
                && previous == BeatLabel.NORMAL
                && intervals[i] > 0
                && (kind == Beat.Kind.IRREGULAR || !(intervals[i] >= LONGEST_NN * usual[i]));
        boolean fast =
            label.isEarly()
                || (runs[i] > 0 && kind == Beat.Kind.REGULAR && !regularity.followsBreathing(i));
        next.accept(
            new Beat(
                beat.seconds(),
                beat.lead(),
                intervals[i],
                label,
                normal,
                fast,
                regularity.isFibrillating(i),
                regularity.isUndecided(i),
                kind));

        previous = label;
        lastUsual = label == BeatLabel.NORMAL && usual[i] > 0 ? usual[i] : lastUsual;
      }
    }

    /// Medians of the means of two successive intervals, which an early beat and its pause keep.
    private double[] usualIntervals() {
      double[] means = new double[intervals.length];
      Arrays.setAll(
          means,
          i -> i == 0 || runs[i] > 2 || runs[i - 1] > 2 ? Double.NaN : (at(i - 1) + at(i)) / 2);
      return Medians.around(means, NEARBY);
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
      if (kind == Beat.Kind.IRREGULAR || regularity.followsBreathing(i)) {
        return BeatLabel.NORMAL;
      }
      if (runs[i] > MAX_EARLY_RUN) {
        return BeatLabel.OTHER;
      }
      return runs[i] > 0 || isEarly(i) ? BeatLabel.EARLY : BeatLabel.NORMAL;
    }

    private boolean isEarlyOfOtherShape(int i, Beat.Kind kind) {
      Qrs beat = beats.get(i);
      // A beat that follows its P wave nearly on time is a fusion, or is conducted in another way.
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

    /// Breathing shortens the intervals too, but gradually, and without a pause afterward.
    private boolean isEarly(int i) {
      double fall = TIMES_JITTER * regularity.jitter(i);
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
      return regularity.atrialLikeness(i) > SAME_P && beats.get(i).atrialLikeness() < OTHER_P;
    }

    private double at(int i) {
      return i >= 0 && i < intervals.length ? intervals[i] : Double.NaN;
    }
  }
}
