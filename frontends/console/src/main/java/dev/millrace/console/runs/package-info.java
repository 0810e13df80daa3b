/// The pages of workflow runs. Start with [RunPages], which shows a run's outcome, its [RunResults]
/// and its [RunStepTable]. [RunActions] cancels a run and frees its space, and [JobRow] puts runs
/// into the job list.
///
/// The operations decide what a colleague may see, so these pages show whatever they receive.
@NullMarked
package dev.millrace.console.runs;

import org.jspecify.annotations.NullMarked;
