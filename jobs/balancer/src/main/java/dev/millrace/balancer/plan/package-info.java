/// Divides a job's input into pieces, and estimates its remaining time.
///
/// Start with `PieceCutter`. `LearnedCosts` learns each program's cost from finished pieces and
/// turns it into the `PieceSizes` that the cutter follows. `RemainingTimeEstimator` and
/// `SpeedWindow` supply the figures for progress reports. The package performs no I/O, and the time
/// is passed in.
@NullMarked
package dev.millrace.balancer.plan;

import org.jspecify.annotations.NullMarked;
