/// Analyses the rhythm of an ECG or of a list of RR intervals: it labels the beats, computes heart
/// rate variability, and assesses how reliable these results are. Start with `EcgAnalysis`, or
/// `IntervalAnalysis` for RR intervals.
///
/// Detected beats pass through `UsableSignalTracker`, which tracks unusable stretches,
/// `BeatLabeller`, which classifies them, and `Rhythm`, which accumulates statistics. These three
/// are pure, and `RhythmResults` connects them and writes the files. The running time is linear and
/// memory use is bounded. `docs/design/analysis.md` describes the methods.
@NullMarked
package dev.millrace.analysis.ecg;

import org.jspecify.annotations.NullMarked;
