package dev.millrace.analysis.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What was found in an ECG, or in a list of RR intervals. A figure is absent if there are too few
/// beats for it.
///
/// @param lead the one from which most beats were taken
/// @param samplesPerSecond 0 for a list of intervals
/// @param meanRate beats a minute, from the mean RR interval
/// @param noSignalStretches how many stretches have no signal
/// @param noSignal the first [#LISTED_STRETCHES] of them
/// @param quality absent in the reports of release 0.2.0
/// @param events absent up to release 0.3.0
/// @param rate the heart rate of each second as a vital sign; absent up to release 0.4.0
/// @param atrialFibrillation absent up to release 0.4.0
/// @param longestOscillation from its start until ordinary beats are back
public record EcgSummary(
    String lead,
    double samplesPerSecond,
    long beats,
    long normalBeats,
    long earlyBeats,
    Optional<Double> meanRate,
    Optional<Double> meanRrMillis,
    Optional<Double> minRrMillis,
    Optional<Double> maxRrMillis,
    Variability variability,
    double noSignalSeconds,
    long noSignalStretches,
    List<Stretch> noSignal,
    Optional<Quality> quality,
    Optional<Events> events,
    Optional<Report.Sign> rate,
    Optional<AtrialFibrillation> atrialFibrillation,
    Optional<Report.Stretch> longestOscillation) {
  public static final int LISTED_STRETCHES = 1000;

  public EcgSummary {
    noSignal = List.copyOf(noSignal);
  }

  /// Heart rate variability, from the intervals between adjacent normal beats.
  ///
  /// @param pnn50 in percent
  /// @param lf the power from 0.04 to 0.15 Hz, in ms²
  /// @param hf the power from 0.15 to 0.4 Hz, in ms²
  /// @param sd1Millis the width of the Poincaré plot
  /// @param sd2Millis its length
  public record Variability(
      long nnIntervals,
      Optional<Double> sdnnMillis,
      Optional<Double> rmssdMillis,
      Optional<Double> pnn50,
      Optional<Double> lf,
      Optional<Double> hf,
      Optional<Double> lfHf,
      Optional<Double> sd1Millis,
      Optional<Double> sd2Millis) {}

  /// How far the figures can be trusted. Shares are from 0 to 1.
  ///
  /// @param seconds the length of the ECG, with its gaps
  /// @param usableShare of that time: it has a signal, and is not noisy
  /// @param leftOutShare of the RR intervals: they are not part of the variability
  /// @param irregularShare of the beats: their rhythm is too irregular to call one early
  /// @param pacedShare of the beats: they seem to come from a pacemaker
  /// @param fastRuns how often three or more beats in a row were early or suddenly fast
  /// @param leads for each lead, the share of the beats that were taken from it
  public record Quality(
      double seconds,
      double usableShare,
      double leftOutShare,
      double irregularShare,
      double pacedShare,
      long fastRuns,
      Map<String, Double> leads) {}

  /// What a Holter report lists. Rates are beats a minute, and are at the middle of their time.
  ///
  /// @param pauses the times of 3 s or more between two beats, unless samples are missing there
  /// @param longestPause the longest time between two such beats in seconds, at its start
  /// @param lowestRate over 10 s, or over all of a shorter ECG
  /// @param lowestMinute the lowest rate over a whole minute
  /// @param longestRun of three or more fast beats. A sustained one goes before a longer one
  /// @param longestVentricularRun of three or more beats with the label `V`
  public record Events(
      long ventricularBeats,
      long supraventricularBeats,
      long pauses,
      Optional<Report.Point> longestPause,
      Optional<Report.Point> lowestRate,
      Optional<Report.Point> highestRate,
      Optional<Report.Point> lowestMinute,
      Optional<Report.Point> highestMinute,
      Optional<Run> longestRun,
      Optional<Run> longestVentricularRun) {
    public static final double PAUSE_SECONDS = 3;
  }

  /// The episodes of 30 s or more in which the intervals are those of atrial fibrillation.
  ///
  /// @param burden their share of the time with intervals, from 0 to 1
  /// @param longest up to 100 episodes, the longest one first
  /// @param undecidedSeconds the time in which the rhythm is irregular, but too slow for the
  ///   detector; absent if there is none
  public record AtrialFibrillation(
      long episodes,
      double seconds,
      double burden,
      List<Report.Stretch> longest,
      Optional<Double> undecidedSeconds) {
    /// Whether the undecided time could raise the burden by no more than a quarter.
    public boolean conclusive() {
      return undecidedSeconds.orElse(0.0) <= seconds / 4;
    }
  }

  /// Fast beats in a row.
  ///
  /// @param rate their mean rate, at their start
  public record Run(long beats, double seconds, Report.Point rate) {
    /// Beats are fast above this rate.
    public static final double FAST_RATE = 100;

    /// Whether it is faster and longer than the runs that healthy people have in a day.
    public boolean isSustained() {
      return rate.value() > 130 && beats >= 15;
    }
  }

  /// A time without a signal.
  ///
  /// @param reason `missing` samples, a `flat` line, a fast `oscillation`, or `no beats`, which is
  ///   noise or a pause
  public record Stretch(double fromSeconds, double toSeconds, String reason) {}
}
