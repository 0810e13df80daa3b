/// Aligns pieces to record boundaries, detects the format of inputs, and decompresses them.
///
/// Start with `InputCutter`. The balancer cuts input by bytes, and each task then moves its own
/// segment to whole records: `KindDetector` identifies the format, and `RecordBoundaries` or
/// `CsvBoundaries` finds the next boundary. The result is an `InputSlice` to feed to the command.
/// Neighbouring tasks don't communicate, so both must find the same boundary. `UnpackingCall`
/// implements `--unpack`.
@NullMarked
package dev.millrace.worker.cut;

import org.jspecify.annotations.NullMarked;
