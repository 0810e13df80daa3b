/// Detects and measures the QRS complexes in an ECG with one or more leads. Start with `QrsFinder`.
///
/// `QrsFinder` splits the samples at gaps, and `Blocks` divides them into overlapping blocks. In
/// each lead, `Candidates` finds possible beats and `BeatDetector` chooses among them. `LeadChoice`
/// then takes the beats from the best lead, and `Morphology` compares their shapes and produces a
/// `Qrs` for each.
///
/// The package is pure, runs in linear time and uses bounded memory. No rule depends on a lead's
/// unit or gain. Beats may point up or down, but `BeatTemplate.hasP` looks only for upright P
/// waves. `docs/design/analysis.md` describes the methods.
@NullMarked
package dev.millrace.analysis.qrs;

import org.jspecify.annotations.NullMarked;
