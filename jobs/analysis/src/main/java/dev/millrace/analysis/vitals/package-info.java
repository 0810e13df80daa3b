/// The algorithms for vital signs: windowed statistics, gaps, episodes, trends and NEWS2. Start
/// with `VitalSigns`.
///
/// `VitalSigns` receives the cleaned values ordered by person and time, and passes each to that
/// sign's `SignSeries`, which finds gaps and feeds `Windows`, `SignLimitTracker` and `Episodes`.
/// `News2Table`, `CombinedSigns` and `ZeroReadings` look at several signs together. Blocks of
/// `EvenRows` take a faster, column-wise path, which must give the same result as adding the rows
/// one at a time.
@NullMarked
package dev.millrace.analysis.vitals;

import org.jspecify.annotations.NullMarked;
