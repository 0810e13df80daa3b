package dev.millrace.analysis.ecg;

import static dev.millrace.analysis.ecg.Figures.round;

import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.EcgSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tracks the stretches (periods) of an ECG that are unusable, for example because the signal is
/// flat or samples are missing. It receives beats from the beat detector, and forwards them to the
/// next stage, which classifies them. The first beat after an unusable stretch is forwarded without
/// its RR interval (the time since the previous beat), because that interval isn't reliable.
///
/// It also reports long periods without beats as *pauses*, in which the heart may have stopped. A
/// pause continues through a stretch that is flat or merely has no beats. It is interrupted by
/// missing samples or by a fast oscillation.
///
/// For example, take a beat at 10 s, a flat line, and the next beat at 16 s. That is a pause of six
/// seconds. If the samples from 11 s to 15 s were missing instead, no pause would be reported.
final class UsableSignalTracker implements QrsFinder.Listener {
  /// The longest RR interval. If two beats are further apart, the time between them counts as a
  /// stretch without a signal.
  static final double LONGEST_INTERVAL_SECONDS = 4;

  /// A recorder may pad the start or end of a recording with a flat line. Up to this length, such a
  /// line is not reported as a pause.
  private static final double MAX_PADDING_SECONDS = 10;

  /// The reason for a stretch that this class finds itself, because two beats are too far apart.
  static final String NO_BEATS = "no beats";

  /// Finds the longest fast, regular oscillation, which may be ventricular fibrillation.
  final LongestOscillation oscillation = new LongestOscillation();

  /// Receives the beats. A `Qrs` is one detected beat.
  private final Consumer<Qrs> next;

  private final Pauses pauses;
  private final List<EcgSummary.Stretch> stretches = new ArrayList<>();
  private long stretchCount;
  private double stretchSeconds;

  /// The total length of the intervals that end with a noisy beat.
  private double noisySeconds;

  /// The number of waves that were taken for T waves but may be early beats.
  private long doubtfulWaveCount;

  /// The time of the last beat, or the end of the last gap.
  private double lastSeconds;

  /// Whether the last event was a beat. False at the start of the recording and after an unusable
  /// stretch.
  private boolean afterBeat;

  /// The start of the current pause. This is the time of the last beat, unless an unusable stretch
  /// has since interrupted the pause. In that case it is the end of that stretch.
  private double pauseStart;

  /// Whether `pauseStart` is the time of a beat, rather than the start of the recording or the end
  /// of an unusable stretch.
  private boolean pauseFollowsBeat;

  private boolean lastStretchWasFlat;

  /// Receives the pauses that are not counted as RR intervals. In such a pause, the recording has
  /// samples but no beats.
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
    // The condition means that an unusable stretch precedes this beat, but that nothing has
    // interrupted the pause since the previous beat. The whole time between the beats is a pause.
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
    // These two kinds of gap interrupt a pause. The third kind, `flat`, lets it continue.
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

  /// Notes that no beat occurred between the last beat or gap and `seconds`. If that is longer than
  /// any RR interval, it is recorded as an unusable stretch.
  void advanceTo(double seconds) {
    if (seconds - lastSeconds > LONGEST_INTERVAL_SECONDS) {
      addUnusablePeriod(lastSeconds, seconds, NO_BEATS);
    }
  }

  /// Reports the current pause if it is long enough. This handles a pause that does not lie between
  /// two beats, such as one at the start or the end of the recording. It does nothing if the last
  /// event was a beat.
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

  /// Records an unusable stretch. Unless it is flat or merely has no beats, the next pause can't
  /// start before the stretch's end.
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
