/// The commands that run programs and queries, manage rules, and show, rerun and cancel jobs. Start
/// with `RunCommand`: it parses the program with `ProgramArguments` or `ExecutableOptions`, checks
/// and uploads the inputs with `RunInputs`, and opens the destination as a `RunOutput`.
/// `RunSubmission` then submits the job and follows it, while `JobWatch` shows its progress. Local
/// inputs and outputs are checked before anything is uploaded, so that a typo fails quickly.
@NullMarked
package dev.millrace.cli.jobs;

import org.jspecify.annotations.NullMarked;
