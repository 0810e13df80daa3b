/// The rhythm of an ECG or of a list of RR intervals: labels of beats, heart rate variability, and
/// a judgement of how far they can be trusted.
///
/// Beats pass `Coverage`, `BeatLabeller` and `Rhythm`, which are pure. Time is linear and memory is
/// bounded. `docs/design/analysis.md` describes the methods.
@NullMarked
package dev.millrace.analysis.ecg;

import org.jspecify.annotations.NullMarked;
