package dev.millrace.analysis.ecg;

import dev.millrace.analysis.cohort.FindingFormatter;
import dev.millrace.analysis.qrs.QrsFinder;
import dev.millrace.analysis.report.EcgSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Generates warnings that explain why the statistics of an ECG may be wrong. The part of each
/// warning before its colon makes sense on its own.
public final class EcgWarnings {
  private static final double MIN_USABLE_SHARE = 0.97;
  private static final double MAX_EXCLUDED_SHARE = 0.2;

  /// Below this fraction, irregular or paced beats are excluded without a warning.
  private static final double NOTABLE_SHARE = 0.03;

  /// A mean heart rate outside these bounds suggests a wrong sampling rate or miscounted beats.
  private static final double LOWEST_RATE = 42;

  private static final double HIGHEST_RATE = 220;

  private EcgWarnings() {}

  /// Returns the warnings that follow from an ECG's statistics.
  ///
  /// @param mostlyRegular whether most of the rhythm is regular, in which case irregular and paced
  ///   periods were excluded from the heart rate variability (see [Rhythm])
  static List<String> of(EcgSummary ecg, boolean mostlyRegular) {
    EcgSummary.Quality quality = ecg.quality().orElseThrow();
    List<String> warnings = new ArrayList<>();
    ecg.noSignal().stream()
        .filter(stretch -> stretch.reason().equals(QrsFinder.OSCILLATION))
        .findFirst()
        .ifPresent(first ->
            warnings.add(
                "the ECG has fast, even waves without separate beats: they are not counted; look at the chart from second %s"
                    .formatted((long) first.fromSeconds())));
    if (ecg.beats() == 0) {
      String leads = String.join(", ", quality.leads().keySet());
      warnings.add("no beats were found in " + leads + ": the template can name another lead");
      return warnings;
    }
    if (quality.usableShare() < MIN_USABLE_SHARE) {
      warnings.add(
          "only %s of the ECG is usable: the rest is noisy or has no signal, so beats may be missing or false"
              .formatted(FindingFormatter.percent(quality.usableShare())));
    }
    String effect =
        mostlyRegular
            ? "these stretches are left out of the variability"
            : "the variability includes these beats, so do not compare it with that of a normal rhythm";
    if (quality.irregularShare() >= NOTABLE_SHARE) {
      warnings.add(
          "the rhythm is too irregular for early beats and variability in %s of the beats: %s"
              .formatted(FindingFormatter.percent(quality.irregularShare()), effect));
    }
    if (quality.pacedShare() >= NOTABLE_SHARE) {
      warnings.add(
          "the rhythm seems to be paced in %s of the beats: early beats and variability do not describe the heart there; %s"
              .formatted(FindingFormatter.percent(quality.pacedShare()), effect));
    }
    if (quality.fastRuns() > 0) {
      warnings.add(
          "the ECG has %s %s of three or more fast beats: they are left out of the variability"
              .formatted(quality.fastRuns(), quality.fastRuns() == 1 ? "run" : "runs"));
    }
    if (quality.leftOutShare() > MAX_EXCLUDED_SHARE) {
      warnings.add(
          "%s of the intervals are left out of the variability: it rests on few beats, and other waves may have been counted as beats; look at the chart"
              .formatted(FindingFormatter.percent(quality.leftOutShare())));
    }
    ecg.meanRate()
        .filter(rate -> rate < LOWEST_RATE || rate > HIGHEST_RATE)
        .ifPresent(rate ->
            warnings.add(
                "a mean rate of %s beats a minute is unusual: small beats may be missing; check the rate of the samples, and look at the chart"
                    .formatted(Math.round(rate))));
    return warnings;
  }

  /// Returns a warning if many waves were classified as T waves but may be early beats. No
  /// statistic reflects this uncertainty, so the warning itself prevents the result from being
  /// judged normal.
  static Optional<String> ofDoubtfulWaves(long waves, EcgSummary ecg) {
    if (waves <= 0 || (double) waves < NOTABLE_SHARE * (double) ecg.beats()) {
      return Optional.empty();
    }
    return Optional.of(
        "a tall, narrow wave after %s beats was taken for a T wave, but may be an early beat: look at the chart"
            .formatted(waves));
  }
}
