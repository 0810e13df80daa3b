package dev.millrace.analysis.ecg;

import dev.millrace.analysis.report.EcgSummary;
import dev.millrace.analysis.report.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;

/// Joins heartbeats that were classified as atrial fibrillation into episodes of at least 30
/// seconds, and lists the 100 longest. It also totals the "undecided" time, in which the rhythm is
/// irregular but too slow to classify. Not thread-safe.
final class FibrillationEpisodes {
  /// The minimum length of an episode.
  static final double MIN_SECONDS = 30;

  /// An episode continues across an interruption that is shorter than this.
  private static final double BREAK_SECONDS = 10;

  private static final int MAX_LISTED = 100;

  private final DoubleFunction<String> timeFormatter;
  private final List<Report.Stretch> longest = new ArrayList<>();
  private long episodes;
  private double seconds;
  private double observedSeconds;
  private double undecidedSeconds;

  /// The undecided time since the last beat that was neither undecided nor in fibrillation. It is
  /// added to the total only if it reaches `MIN_SECONDS`.
  private double pendingUndecidedSeconds;

  /// With `toSeconds`, the extent of the current episode. Both are NaN before the first one.
  private double fromSeconds = Double.NaN;

  private double toSeconds = Double.NaN;

  FibrillationEpisodes(DoubleFunction<String> timeFormatter) {
    this.timeFormatter = timeFormatter;
  }

  void add(Beat beat) {
    observedSeconds += beat.intervalSeconds() > 0 ? beat.intervalSeconds() : 0;
    if (beat.undecided()) {
      pendingUndecidedSeconds += beat.intervalSeconds() > 0 ? beat.intervalSeconds() : 0;
    } else if (!beat.fibrillating()) {
      endUndecided();
    }
    if (beat.fibrillating()) {
      // Start a new episode after a long interruption, or if `toSeconds` is still NaN.
      if (!(beat.seconds() - toSeconds < BREAK_SECONDS)) {
        endEpisode(false);
        fromSeconds = Figures.round(beat.seconds() - beat.intervalSeconds());
      }
      toSeconds = beat.seconds();
    }
  }

  private void endUndecided() {
    undecidedSeconds += pendingUndecidedSeconds >= MIN_SECONDS ? pendingUndecidedSeconds : 0;
    pendingUndecidedSeconds = 0;
  }

  private void endEpisode(boolean untilEnd) {
    if (toSeconds - fromSeconds >= MIN_SECONDS) {
      episodes++;
      seconds += toSeconds - fromSeconds;
      longest.add(
          new Report.Stretch(
              new Report.Point(0, fromSeconds, timeFormatter.apply(fromSeconds)),
              Figures.round(toSeconds - fromSeconds),
              untilEnd));
      longest.sort(Comparator.comparingDouble(one -> -one.seconds()));
      if (longest.size() > MAX_LISTED) {
        longest.removeLast();
      }
    }
  }

  EcgSummary.AtrialFibrillation finish(double endSeconds) {
    endEpisode(endSeconds - toSeconds < UsableSignalTracker.LONGEST_INTERVAL_SECONDS);
    endUndecided();
    return new EcgSummary.AtrialFibrillation(
        episodes,
        Figures.round(seconds),
        episodes == 0 ? 0 : Figures.round(Math.min(1, seconds / observedSeconds)),
        longest,
        Optional.of(Figures.round(undecidedSeconds)).filter(time -> time > 0));
  }
}
