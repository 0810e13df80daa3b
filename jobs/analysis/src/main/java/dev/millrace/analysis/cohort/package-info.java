/// Summarizes many recordings in one table, with each person's main statistics and whether the
/// result needs review. Start with `Summaries`.
///
/// `Summaries` reduces a report to one summary per person. `ReviewAssessor` collects the findings
/// of `VitalSignChecks`, `EcgChecks` and `ScriptFindings`, and decides the outcome. `CohortTable`
/// writes the summaries as `cohort.csv`. Everything here is derived from reports, never from the
/// recordings themselves. `docs/design/analysis.md` describes the columns.
@NullMarked
package dev.millrace.analysis.cohort;

import org.jspecify.annotations.NullMarked;
