package dev.millrace.model;

import dev.millrace.base.Check;
import java.util.Optional;

/// The number and total size of the files that a job produced.
///
/// @param step how the job's command ended, if the job is a workflow step (one command that an
///   external workflow engine submitted)
public record JobFiles(int count, long sizeBytes, Optional<StepResult> step) {
  /// The files of a job that isn't a step.
  public JobFiles(int count, long sizeBytes) {
    this(count, sizeBytes, Optional.empty());
  }

  public JobFiles {
    Check.that(count >= 0 && sizeBytes >= 0, "%d files of %d bytes", count, sizeBytes);
  }
}
