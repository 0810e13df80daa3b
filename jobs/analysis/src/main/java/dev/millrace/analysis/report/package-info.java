/// The results of an analysis: the records that are stored as `report.json`. Start with `Report`.
///
/// While a recording is analysed, its results are collected in `Findings`, which builds the
/// `Report` at the end. `Totals` adds up the reports of several recordings. Reports from earlier
/// releases are still read, which is why newer fields are optional.
@NullMarked
package dev.millrace.analysis.report;

import org.jspecify.annotations.NullMarked;
