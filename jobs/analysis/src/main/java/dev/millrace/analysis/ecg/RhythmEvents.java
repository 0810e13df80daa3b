package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;

/// Finds the notable events in a series of heartbeats: pauses, runs of three or more consecutive
/// fast or ventricular beats, and the lowest and highest heart rates. Not thread-safe.
final class RhythmEvents {
  private static final int RUN_BEATS = 3;

  /// A ventricular run with this many beats is *established*. A few fast beats that aren't labelled
  /// as ventricular then no longer end it, but are *bridged*: they count as part of the run. Such
  /// beats are noise, or fusion beats (a mix of a normal and a ventricular beat).
  private static final int ESTABLISHED_BEATS = 15;

  private static final int MAX_BRIDGED_BEATS = 4;

  private final DoubleFunction<String> timeFormatter;
  private final Rates tenSeconds = new Rates(10);
  private final Rates minute = new Rates(60);

  /// The runs of fast beats. The worst run is chosen first by whether its mean rate exceeds
  /// `FAST_RATE` (100 per minute), and then by whether it is sustained (long and very fast).
  private final Runs fast =
      new Runs(
          Comparator.comparing(RhythmEvents::isFast).thenComparing(EcgSummary.Run::isSustained),
          /* maxBridged= */ 0);

  /// The runs of ventricular beats, which are early and have an unusual shape.
  private final Runs ventricular =
      new Runs(Comparator.comparing(RhythmEvents::isFast), MAX_BRIDGED_BEATS);

  private long ventricularBeats;

  /// The number of beats that are early, but have the usual shape.
  private long supraventricularBeats;

  private long pauses;
  private double longestPauseSeconds = Double.NaN;
  private double longestPauseStart;

  /// @param timeFormatter formats the seconds of a beat as a time in the recording
  RhythmEvents(DoubleFunction<String> timeFormatter) {
    this.timeFormatter = timeFormatter;
  }

  void add(Beat beat) {
    ventricularBeats += beat.label() == BeatLabel.EARLY_OTHER_SHAPE ? 1 : 0;
    supraventricularBeats += beat.label() == BeatLabel.EARLY ? 1 : 0;
    if (beat.intervalSeconds() > 0) {
      addPause(beat.seconds() - beat.intervalSeconds(), beat.intervalSeconds());
    }
    tenSeconds.add(beat);
    minute.add(beat);
    fast.add(beat, beat.fast());
    ventricular.add(beat, beat.label() == BeatLabel.EARLY_OTHER_SHAPE);
  }

  /// Records the time between two beats as a possible pause. [#add] does this for each beat's own
  /// interval. Other classes call it only for a stretch without beats that is too long to count as
  /// a beat's interval.
  void addPause(double fromSeconds, double seconds) {
    pauses += seconds >= EcgSummary.Events.PAUSE_SECONDS ? 1 : 0;
    // Keep the longest. `!(a <= b)` means `a > b`, but is also true while `b` is the initial NaN.
    if (!(seconds <= longestPauseSeconds)) {
      longestPauseSeconds = seconds;
      longestPauseStart = fromSeconds;
    }
  }

  /// Returns the events of the whole series.
  ///
  /// @param meanRate used in place of the lowest and highest ten-second rates if the series is too
  ///   short to have them
  /// @param seconds the length of the recording
  EcgSummary.Events finish(double meanRate, double seconds) {
    Optional<Report.Point> meanRatePoint = point(meanRate, seconds / 2);
    return new EcgSummary.Events(
        ventricularBeats,
        supraventricularBeats,
        pauses,
        point(longestPauseSeconds, longestPauseStart),
        point(tenSeconds.lowest, tenSeconds.lowestAt).or(() -> meanRatePoint),
        point(tenSeconds.highest, tenSeconds.highestAt).or(() -> meanRatePoint),
        point(minute.lowest, minute.lowestAt),
        point(minute.highest, minute.highestAt),
        fast.worstRun().filter(RhythmEvents::isFast),
        ventricular.worstRun());
  }

  private Optional<Report.Point> point(double value, double seconds) {
    return Figures.roundIfFinite(value)
        .map(known -> new Report.Point(known, round(seconds), timeFormatter.apply(round(seconds))));
  }

  /// Tracks the lowest and highest heart rate over a sliding window that contains no noise or gaps.
  private static final class Rates {
    private final double windowSeconds;
    private final Deque<Double> times = new ArrayDeque<>();
    double lowest = Double.NaN;
    double lowestAt;
    double highest = Double.NaN;
    double highestAt;

    Rates(double windowSeconds) {
      this.windowSeconds = windowSeconds;
    }

    void add(Beat beat) {
      // Start again after noise, or after a gap in the signal, which makes the interval NaN.
      if (Double.isNaN(beat.intervalSeconds()) || beat.rhythm() == Beat.Kind.NOISY) {
        times.clear();
      }
      times.add(beat.seconds());
      // Remove the beats that are at least `windowSeconds` old. The last of them, `first`, starts
      // the window, and each remaining beat ends one interval in it. If no beat is removed, no rate
      // is computed for this beat.
      double first = Double.NaN;
      while (beat.seconds() - times.element() >= windowSeconds) {
        first = times.remove();
      }
      if (Double.isNaN(first)) {
        return;
      }
      double rate = 60 * times.size() / (beat.seconds() - first);
      // The negated comparisons are also true while `lowest` and `highest` are still NaN.
      if (rate > 0 && !(rate >= lowest)) {
        lowest = rate;
        lowestAt = (first + beat.seconds()) / 2;
      }
      if (rate > 0 && !(rate <= highest)) {
        highest = rate;
        highestAt = (first + beat.seconds()) / 2;
      }
    }
  }

  private static boolean isFast(EcgSummary.Run run) {
    return run.rate().value() > EcgSummary.Run.FAST_RATE;
  }

  /// Tracks runs of consecutive beats and keeps the worst one. Runs are ranked by the given
  /// comparator first and by length second, so that a long, slow run doesn't hide a fast one.
  private final class Runs {
    private final Comparator<EcgSummary.Run> order;
    private final int maxBridged;

    /// The number of fast beats with a different label since the run's last beat. They are added to
    /// the run if it continues after them.
    private int bridged;

    private long beats;
    private double start;
    private double end;
    private Optional<EcgSummary.Run> worst = Optional.empty();

    Runs(Comparator<EcgSummary.Run> order, int maxBridged) {
      this.maxBridged = maxBridged;
      this.order = order.thenComparingLong(EcgSummary.Run::beats);
    }

    /// Extends or ends the current run. A fast beat of another kind doesn't end an established run
    /// at once: up to `maxBridged` consecutive ones are *bridged*. A gap in the signal, which gives
    /// the beat an interval of NaN, always ends the run.
    ///
    /// @param inRun whether the beat is of the kind that these runs consist of
    void add(Beat beat, boolean inRun) {
      if (!inRun
          && beats >= ESTABLISHED_BEATS
          && bridged < maxBridged
          && 60 / beat.intervalSeconds() > EcgSummary.Run.FAST_RATE) {
        bridged++;
        return;
      }
      if (!inRun || Double.isNaN(beat.intervalSeconds())) {
        endRun();
      }
      if (inRun) {
        start = beats++ == 0 ? beat.seconds() : start;
        end = beat.seconds();
        beats += bridged;
        bridged = 0;
      }
    }

    private void endRun() {
      if (beats >= RUN_BEATS) {
        Optional<EcgSummary.Run> run =
            point(60 * (beats - 1) / (end - start), start)
                .map(rate -> new EcgSummary.Run(beats, round(end - start), rate));
        worst = Stream.concat(worst.stream(), run.stream()).max(order);
      }
      beats = 0;
      bridged = 0;
    }

    Optional<EcgSummary.Run> worstRun() {
      endRun();
      return worst;
    }
  }
}
