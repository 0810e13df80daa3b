/// Runs shell commands, and other programs that start processes, in the sandbox.
///
/// Start with `LocalPrograms`, which turns a job's program into a `Call`. A shell command becomes
/// an `ExecutableCall`, which passes each piece (one task's share of the input) to `Shell`. `Shell`
/// builds the sandbox request from the job's `ShippedFiles` and `Environments`, and `ProgramRun`
/// streams the input and output and supervises the process. `FolderFiles` collects output files,
/// and `SecondStage` runs a reduce command over the output of all pieces.
@NullMarked
package dev.millrace.worker.executable;

import org.jspecify.annotations.NullMarked;
