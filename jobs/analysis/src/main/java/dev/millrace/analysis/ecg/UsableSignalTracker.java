package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;

import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.EcgSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tracks the parts of an ECG that are unusable. It forwards the beats, and ensures that no RR
/// interval spans a stretch without a signal.
final class UsableSignalTracker implements QrsFinder.Listener {
  /// A longer time without a beat is a stretch without a signal, and not an RR interval.
  static final double LONGEST_INTERVAL_SECONDS = 4;

  /// A recorder may begin or end with a flat line of this length.
  private static final double FILLED_SECONDS = 10;

  static final String NO_BEATS = "no beats";

  final LongestOscillation oscillation = new LongestOscillation();
  private final Consumer<Qrs> next;
  private final Pauses pauses;
  private final List<EcgSummary.Stretch> stretches = new ArrayList<>();
  private long stretchCount;
  private double stretchSeconds;
  private double noisySeconds;
  private long doubtfulWaves;

  /// The time of the last beat, or the end of the last gap.
  private double lastSeconds;

  private boolean afterBeat;

  /// The start of the current pause: the time of the last beat, or the time from which a beat could
  /// have been detected.
  private double pauseStart;

  private boolean pauseFollowsBeat;
  private boolean flat;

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
    oscillation.beat(beat);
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
    addStretch(fromSeconds, toSeconds, reason);
  }

  @Override
  public void doubtfulWave() {
    doubtfulWaves++;
  }

  long doubtfulWaves() {
    return doubtfulWaves;
  }

  /// Notes that no beat has come until this time.
  void advanceTo(double seconds) {
    if (seconds - lastSeconds > LONGEST_INTERVAL_SECONDS) {
      addStretch(lastSeconds, seconds, NO_BEATS);
    }
  }

  /// Ends a pause that lacks a beat on one side, as at the start or the end of the recording.
  void endPause() {
    if (!afterBeat
        && lastSeconds - pauseStart > (flat ? FILLED_SECONDS : LONGEST_INTERVAL_SECONDS)) {
      pauses.add(pauseStart, lastSeconds - pauseStart);
    }
  }

  /// The first stretches without a signal.
  List<EcgSummary.Stretch> stretches() {
    return stretches;
  }

  long stretchCount() {
    return stretchCount;
  }

  double stretchSeconds() {
    return stretchSeconds;
  }

  double noisySeconds() {
    return noisySeconds;
  }

  private void addStretch(double fromSeconds, double toSeconds, String reason) {
    if (stretchCount++ < EcgSummary.LISTED_STRETCHES) {
      stretches.add(new EcgSummary.Stretch(round(fromSeconds), round(toSeconds), reason));
    }
    stretchSeconds += toSeconds - fromSeconds;
    oscillation.gap(fromSeconds, toSeconds, reason);
    flat = reason.equals("flat");
    if (!flat && !reason.equals(NO_BEATS)) {
      pauseStart = toSeconds;
      pauseFollowsBeat = false;
    }
    lastSeconds = toSeconds;
    afterBeat = false;
  }
}
