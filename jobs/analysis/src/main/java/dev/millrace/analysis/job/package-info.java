/// The `recording` instruction, which analyses one recording on a worker. Start with `Pipeline`.
///
/// `AnalyseCall` runs as a single task that receives all of the recording's files. `Pipeline`
/// passes them to the analysis for signal files or for tables, runs the lab's script if there is
/// one, and writes the report, which also describes a recording that can't be analysed. `Redaction`
/// decides whether, and in what form, a recording may be sent to a volunteer's PC.
@NullMarked
package dev.millrace.analysis.job;

import org.jspecify.annotations.NullMarked;
