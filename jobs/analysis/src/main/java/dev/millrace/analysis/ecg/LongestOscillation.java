package dev.millrace.analysis.ecg;

import dev.millrace.analysis.qrs.Qrs;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.Report;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// Finds the longest oscillation in an ECG, joining its fragments until ordinary beats return.
/// Ventricular fibrillation oscillates regularly only part of the time. In between, it looks like
/// noise, or like beats that are too fast or have an unfamiliar shape. Not thread-safe.
///
/// For example, an oscillation from 100 s to 104 s is followed by a few beats 0.25 s apart, and
/// then by no beats from 106 s to 112 s. This is reported as one episode of 12 seconds. Five
/// consecutive ordinary beats end the episode, and any later oscillation is measured separately.
final class LongestOscillation {
  private static final double MIN_ORDINARY_INTERVAL_SECONDS = 0.33;

  /// A stretch without any regular oscillation still counts if it lasts this long, includes a
  /// period without beats, and has at least `MIN_ABNORMAL_BEATS` abnormal beats.
  private static final double MIN_IRREGULAR_SECONDS = 15;

  private static final int MIN_ABNORMAL_BEATS = 12;

  /// This many consecutive ordinary beats end an episode. A beat in noise counts as half a beat.
  private static final int BEATS_TO_END_EPISODE = 5;

  /// The number of ordinary beats since the episode was last extended. An episode is in progress
  /// while this is below `BEATS_TO_END_EPISODE`.
  private double ordinaryBeats = BEATS_TO_END_EPISODE;

  // The current episode: its start, whether it includes a regular oscillation, how many beats and
  // gaps have extended it, and whether it includes a period without beats.
  private double fromSeconds;
  private boolean oscillates;
  private int abnormalBeats;
  private boolean hasGap;

  // The start and end of the longest qualifying episode so far, in seconds.
  private double longestFrom;
  private double longestTo;

  /// Adds a beat, which either extends the current episode or counts towards ending it.
  ///
  /// A beat in noise extends the episode if it is too fast, or if it has an unfamiliar shape during
  /// an episode. A clean beat can only extend an episode that already includes a period without
  /// beats. To do so, it must be too fast, or have an unfamiliar shape with no ordinary beat since
  /// the episode was last extended.
  void addBeat(Qrs beat) {
    boolean fast = beat.intervalSeconds() < MIN_ORDINARY_INTERVAL_SECONDS;
    boolean inEpisode = ordinaryBeats < BEATS_TO_END_EPISODE;
    if (beat.noisy()
        ? fast || (inEpisode && beat.hasOtherShape())
        : inEpisode && hasGap && (fast || (beat.hasOtherShape() && ordinaryBeats == 0))) {
      extend(beat.seconds(), beat.seconds(), false);
    } else {
      ordinaryBeats += beat.noisy() ? 0.5 : 1;
    }
  }

  /// Adds a stretch without beats. An oscillation or a plain absence of beats extends the episode.
  /// A long gap with any other cause, such as missing samples, ends it.
  void addGap(double from, double to, String reason) {
    boolean isRegularOscillation = reason.equals(QrsFinder.OSCILLATION);
    if (isRegularOscillation || reason.equals(UsableSignalTracker.NO_BEATS)) {
      extend(from, to, isRegularOscillation);
      hasGap = true;
    } else if (to - from > 2 * UsableSignalTracker.LONGEST_INTERVAL_SECONDS) {
      ordinaryBeats = BEATS_TO_END_EPISODE;
    }
  }

  /// Extends the current episode, or starts one, and records it if it qualifies and is the longest
  /// so far.
  private void extend(double from, double to, boolean isRegularOscillation) {
    if (ordinaryBeats >= BEATS_TO_END_EPISODE) {
      fromSeconds = from;
      oscillates = false;
      abnormalBeats = 0;
      hasGap = false;
    }
    abnormalBeats++;
    ordinaryBeats = 0;
    oscillates |= isRegularOscillation;
    if ((oscillates
            || (hasGap
                && abnormalBeats >= MIN_ABNORMAL_BEATS
                && to - fromSeconds >= MIN_IRREGULAR_SECONDS))
        && to - fromSeconds > longestTo - longestFrom) {
      longestFrom = fromSeconds;
      longestTo = to;
    }
  }

  /// Returns the longest episode, if there was one. It is marked as lasting until the end if it
  /// reaches into the last two seconds before `endSeconds`.
  Optional<Report.Stretch> finish(DoubleFunction<String> timeFormatter, double endSeconds) {
    double from = Figures.round(longestFrom);
    return longestTo > longestFrom
        ? Optional.of(
            new Report.Stretch(
                new Report.Point(0, from, timeFormatter.apply(from)),
                Figures.round(longestTo - longestFrom),
                longestTo > endSeconds - 2))
        : Optional.empty();
  }
}
