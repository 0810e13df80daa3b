package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;

import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.EcgSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tracks the stretches (periods) of an ECG that are unusable, for example because the line is flat
/// or samples are missing. It sits between the beat detector and the labeller: it forwards the
/// beats, ensures that no RR interval spans an unusable stretch, and reports long periods without
/// beats as pauses.
final class UsableSignalTracker implements QrsFinder.Listener {
  /// The longest RR interval. If two beats are further apart, the time between them counts as a
  /// stretch without a signal.
  static final double LONGEST_INTERVAL_SECONDS = 4;

  /// A recorder may pad the start or end of a recording with a flat line. Up to this length, such a
  /// line is not reported as a pause.
  private static final double MAX_PADDING_SECONDS = 10;

  static final String NO_BEATS = "no beats";

  final LongestOscillation oscillation = new LongestOscillation();
  private final Consumer<Qrs> next;
  private final Pauses pauses;
  private final List<EcgSummary.Stretch> stretches = new ArrayList<>();
  private long stretchCount;
  private double stretchSeconds;
  private double noisySeconds;

  /// The number of waves that were taken for T waves but may be early beats.
  private long doubtfulWaveCount;

  /// The time of the last beat, or the end of the last gap.
  private double lastSeconds;

  private boolean afterBeat;

  /// The start of the current pause: the time of the last beat, or the time from which a beat could
  /// have been detected.
  private double pauseStart;

  private boolean pauseFollowsBeat;
  private boolean lastStretchWasFlat;

  /// Receives periods without beats that do have samples, but are not counted as RR intervals.
  interface Pauses {
    void add(double fromSeconds, double seconds);
  }

  UsableSignalTracker(Consumer<Qrs> next, Pauses pauses) {
    this.next = next;
    this.pauses = pauses;
  }

  @Override
  public void beat(Qrs beat) {
    advanceTo(beat.seconds());
    noisySeconds += beat.noisy() ? beat.seconds() - lastSeconds : 0;
    if (!afterBeat && pauseFollowsBeat) {
      pauses.add(pauseStart, beat.seconds() - pauseStart);
    } else {
      endPause();
    }
    pauseFollowsBeat = true;
    pauseStart = beat.seconds();
    oscillation.addBeat(beat);
    next.accept(afterBeat ? beat : beat.withoutInterval());
    lastSeconds = beat.seconds();
    afterBeat = true;
  }

  @Override
  public void gap(double fromSeconds, double toSeconds, String reason) {
    advanceTo(fromSeconds);
    if (reason.equals(QrsFinder.OSCILLATION) || reason.equals("missing")) {
      endPause();
    }
    addUnusablePeriod(fromSeconds, toSeconds, reason);
  }

  @Override
  public void possibleEarlyBeat() {
    doubtfulWaveCount++;
  }

  long doubtfulWaves() {
    return doubtfulWaveCount;
  }

  /// Records that no beat occurred between the last beat or gap and `seconds`.
  void advanceTo(double seconds) {
    if (seconds - lastSeconds > LONGEST_INTERVAL_SECONDS) {
      addUnusablePeriod(lastSeconds, seconds, NO_BEATS);
    }
  }

  /// Ends a pause that lacks a beat on one side, as at the start or the end of the recording.
  void endPause() {
    if (!afterBeat
        && lastSeconds - pauseStart
            > (lastStretchWasFlat ? MAX_PADDING_SECONDS : LONGEST_INTERVAL_SECONDS)) {
      pauses.add(pauseStart, lastSeconds - pauseStart);
    }
  }

  /// Returns the earliest stretches without a signal, up to the number that a report lists.
  List<EcgSummary.Stretch> unusableStretches() {
    return stretches;
  }

  long unusableStretchCount() {
    return stretchCount;
  }

  double unusableSeconds() {
    return stretchSeconds;
  }

  double noisySeconds() {
    return noisySeconds;
  }

  private void addUnusablePeriod(double fromSeconds, double toSeconds, String reason) {
    if (stretchCount++ < EcgSummary.LISTED_STRETCHES) {
      stretches.add(new EcgSummary.Stretch(round(fromSeconds), round(toSeconds), reason));
    }
    stretchSeconds += toSeconds - fromSeconds;
    oscillation.addGap(fromSeconds, toSeconds, reason);
    lastStretchWasFlat = reason.equals("flat");
    if (!lastStretchWasFlat && !reason.equals(NO_BEATS)) {
      pauseStart = toSeconds;
      pauseFollowsBeat = false;
    }
    lastSeconds = toSeconds;
    afterBeat = false;
  }
}
