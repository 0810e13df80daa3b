/// The commands that analyse patient-monitor recordings and manage analysis templates. Start with
/// `AnalyseCommand`: it finds the recordings and the template through `AnalysisArguments`, runs one
/// job per recording, and collects the results in an `AnalysisFolder`. `CohortOutput` then
/// summarises all recordings in one table.
@NullMarked
package dev.millrace.cli.analysis;

import org.jspecify.annotations.NullMarked;
