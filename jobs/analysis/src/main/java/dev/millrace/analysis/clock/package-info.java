/// Determines the time of each row in a table. Start with `RowClock`, which describes the result.
///
/// `TimeFormatDetector` infers the time format from the cells, and asks the user if it is
/// ambiguous. While the table is read, `TimeParser` parses each cell independently, and
/// `TimeReader` resolves what depends on the row order, such as midnight and daylight saving time.
/// `SampleClock` estimates the sampling rate of a waveform, and `TimeWriter` formats times for the
/// results.
@NullMarked
package dev.millrace.analysis.clock;

import org.jspecify.annotations.NullMarked;
