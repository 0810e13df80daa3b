package dev.millrace.model.task;

import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Program;
import dev.millrace.model.Sha256;
import java.util.Optional;

/// The program and options that all tasks of a job share.
///
/// @param digest the program's digest, which prevents a worker with a different version of the
///   program from running it
/// @param inputs the number of inputs in the job
/// @param imageArchitecture present if the job runs in a container image. The scheduler uses it to
///   choose workers, and doesn't send it to them
public record JobProgram(
    JobId job,
    Program program,
    Sha256 digest,
    JobOptions options,
    int inputs,
    Optional<String> imageArchitecture) {
  public JobProgram(JobId job, Program program, Sha256 digest, JobOptions options, int inputs) {
    this(job, program, digest, options, inputs, Optional.empty());
  }
}
