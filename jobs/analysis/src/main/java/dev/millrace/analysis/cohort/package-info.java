/// One table for many recordings: the main figures of each person, and which need a look.
///
/// Everything here is derived from reports. `docs/analysis-cohort.md` describes the columns.
@NullMarked
package dev.millrace.analysis.cohort;

import org.jspecify.annotations.NullMarked;
