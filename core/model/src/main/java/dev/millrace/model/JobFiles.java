package dev.millrace.model;

import dev.millrace.base.Check;
import java.util.Optional;

/// The answer of a job when it consists of files: their number and their total size.
///
/// @param step how the command ended, if the job is a step
public record JobFiles(int count, long sizeBytes, Optional<StepResult> step) {
  /// The files of a job that isn't a step.
  public JobFiles(int count, long sizeBytes) {
    this(count, sizeBytes, Optional.empty());
  }

  public JobFiles {
    Check.that(count >= 0 && sizeBytes >= 0, "%d files of %d bytes", count, sizeBytes);
  }
}
