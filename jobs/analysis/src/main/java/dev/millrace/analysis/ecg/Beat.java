package dev.millrace.analysis.ecg;

import java.util.Locale;

/// A heartbeat with its place in the rhythm.
///
/// @param seconds the time of its largest deflection after sample 0, finer than a sample
/// @param lead the index of the lead from which it was taken
/// @param intervalSeconds the RR interval that ends with it; NaN for the first beat, and after a
///   stretch without a signal
/// @param normalInterval whether that interval lies between two normal beats, and hides none
/// @param fast whether it is early, or belongs to a run of fast beats
/// @param fibrillating whether the intervals around it are those of atrial fibrillation
/// @param undecided whether the rhythm around it is irregular, but too slow to be classified
record Beat(
    double seconds,
    int lead,
    double intervalSeconds,
    BeatLabel label,
    boolean normalInterval,
    boolean fast,
    boolean fibrillating,
    boolean undecided,
    Kind rhythm) {
  /// What the rhythm around a beat is like.
  enum Kind {
    REGULAR,
    IRREGULAR,
    PACED,
    NOISY;

    private final String word = name().toLowerCase(Locale.ROOT);

    String word() {
      return word;
    }
  }
}
