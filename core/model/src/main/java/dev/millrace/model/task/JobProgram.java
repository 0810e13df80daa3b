package dev.millrace.model.task;

import dev.millrace.model.JobId;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Program;
import dev.millrace.model.Sha256;
import java.util.Optional;

/// What all tasks of a job have in common.
///
/// @param digest of the program, so that a worker that has another version of it doesn't run it
/// @param inputs how many the job has
/// @param imageArchitecture present if the job's environment is a container image. The balancer
///   uses it for placement, and doesn't send it to workers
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
