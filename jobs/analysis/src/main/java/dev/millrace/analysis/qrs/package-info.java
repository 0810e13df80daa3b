/// Finds the QRS complexes of an ECG of one or more leads, and measures them.
///
/// The package is pure. Time is linear and memory is bounded. No rule depends on the unit, the gain
/// or the polarity of a lead. `docs/design/analysis.md` describes the methods.
@NullMarked
package dev.millrace.analysis.qrs;

import org.jspecify.annotations.NullMarked;
