/// The pages for analysing patient-monitor recordings.
///
/// Start with [ListPages], which lists a folder's recordings and registers this package's routes.
/// When the user selects recordings, [StartPages] builds an [AnalysisPlan], asks any open
/// [FormatQuestionField] about how to read the files, and starts one job per recording. Each job
/// writes to a [ResultFolder]. [ResultPages] renders the report from there, and [ChartData] serves
/// the data for its charts.
@NullMarked
package dev.millrace.console.analyses;

import org.jspecify.annotations.NullMarked;
