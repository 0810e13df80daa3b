package dev.millrace.analysis.ecg;

import java.util.Locale;

/// A heartbeat, with its classification and that of the surrounding rhythm.
///
/// @param seconds the time of the beat's largest deflection, measured from sample 0 with sub-sample
///   precision
/// @param lead the index of the lead in which it was detected
/// @param intervalSeconds the RR interval that ends with this beat; NaN for the first beat, and
///   after a stretch without a signal
/// @param normalInterval whether that interval is an NN interval: it lies between two normal beats
///   and conceals no missed beat
/// @param fast whether the beat is early, or belongs to a run of fast beats
/// @param fibrillating whether the surrounding intervals indicate atrial fibrillation
/// @param undecided whether the surrounding rhythm is irregular, but too slow to be classified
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
  /// The classification of the rhythm around a beat.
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
