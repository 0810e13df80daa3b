package dev.millrace.analysis.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The results of analysing an ECG or a list of RR intervals (the times between heartbeats). A
/// statistic is absent if there are too few beats to compute it.
///
/// @param lead the lead from which most beats were taken. For a list of intervals, this is the name
///   of their column, or `beats` if the table lists the times of the beats
/// @param samplesPerSecond 0 for a list of intervals
/// @param earlyBeats the number of premature beats
/// @param meanRate beats per minute, computed from the mean RR interval
/// @param noSignalStretches the number of stretches without a signal
/// @param noSignal the first [#LISTED_STRETCHES] of those stretches
/// @param quality absent in reports from release 0.2.0
/// @param events absent up to release 0.3.0
/// @param rate the heart rate of each second, as a vital sign; absent up to release 0.4.0
/// @param atrialFibrillation absent up to release 0.4.0
/// @param longestOscillation the longest period in which the ECG resembles a fast sine wave, as in
///   ventricular fibrillation. Despite the name, a long chaotic stretch without such a wave can
///   count too. The period lasts until ordinary beats return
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
  /// @param nnIntervals the number of such normal-to-normal intervals
  /// @param sdnnMillis their standard deviation
  /// @param rmssdMillis the root mean square of the differences between successive intervals
  /// @param pnn50 the percentage of the intervals that differ from the previous one by over 50 ms
  /// @param lf the low-frequency power of the intervals' spectrum, from 0.04 to 0.15 Hz, in ms²
  /// @param hf the high-frequency power, from 0.15 to 0.4 Hz, in ms²
  /// @param lfHf the ratio of `lf` to `hf`
  /// @param sd1Millis the width of the Poincaré plot, which shows each interval against the next
  /// @param sd2Millis the length of that plot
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

  /// Indicates how far the statistics can be trusted. Shares range from 0 to 1.
  ///
  /// @param seconds the length of the ECG, including gaps
  /// @param usableShare the share of that time that has a signal and is not noisy
  /// @param leftOutShare the share of RR intervals excluded from the variability
  /// @param irregularShare the share of beats whose rhythm is too irregular to classify them as
  ///   early
  /// @param pacedShare the share of beats that seem to come from a pacemaker
  /// @param fastRuns how many times three or more consecutive beats were early or suddenly fast,
  ///   with a mean rate above [Run#FAST_RATE]
  /// @param leads for each lead, the share of the beats that were taken from it
  public record Quality(
      double seconds,
      double usableShare,
      double leftOutShare,
      double irregularShare,
      double pacedShare,
      long fastRuns,
      Map<String, Double> leads) {}

  /// The events that the report of a Holter monitor (a long-term ECG) lists. Rates are in beats per
  /// minute. A `Report.Point` is a value with a time, which for a rate is the middle of the window
  /// over which it was measured.
  ///
  /// @param pauses the number of periods of 3 s or more without a beat. Missing samples and fast
  ///   oscillations don't count
  /// @param longestPause the longest period without a beat in seconds, timed at its start. It is
  ///   present even if it is shorter than 3 s
  /// @param lowestRate the lowest rate over 10 s, or over the whole of a shorter ECG
  /// @param lowestMinute the lowest rate over a whole minute
  /// @param longestRun the longest run of three or more fast beats. A run that is sustained
  ///   ([Run#isSustained]) takes precedence over a longer one that isn't
  /// @param longestVentricularRun the longest run of three or more ventricular (`V`) beats. A run
  ///   above [Run#FAST_RATE] takes precedence over a longer, slower one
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

  /// The episodes of 30 s or more in which the RR intervals indicate atrial fibrillation.
  ///
  /// @param burden the episodes' share of the time for which there are RR intervals, from 0 to 1
  /// @param longest up to 100 episodes, the longest one first
  /// @param undecidedSeconds the time in which the rhythm is irregular, but too slow for the
  ///   detector; absent if there is none
  public record AtrialFibrillation(
      long episodes,
      double seconds,
      double burden,
      List<Report.Stretch> longest,
      Optional<Double> undecidedSeconds) {
    /// Whether the burden is reliable: even if all of `undecidedSeconds` were fibrillation, it
    /// would rise by no more than a quarter.
    public boolean conclusive() {
      return undecidedSeconds.orElse(0.0) <= seconds / 4;
    }
  }

  /// A run of consecutive fast beats, or of ventricular beats at any rate.
  ///
  /// @param rate the run's mean rate, timed at its start
  public record Run(long beats, double seconds, Report.Point rate) {
    /// Beats are fast above this rate.
    public static final double FAST_RATE = 100;

    /// Whether this run is faster and longer than the brief runs that healthy people have in a
    /// normal day.
    public boolean isSustained() {
      return rate.value() > 130 && beats >= 15;
    }
  }

  /// A period in which the ECG has no usable signal.
  ///
  /// @param reason `missing` samples, a `flat` line, a fast `oscillation`, or `no beats`, which is
  ///   noise or a pause
  public record Stretch(double fromSeconds, double toSeconds, String reason) {}
}
