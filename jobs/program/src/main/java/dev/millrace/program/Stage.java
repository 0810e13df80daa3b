package dev.millrace.program;

import dev.millrace.base.Bytes;
import java.io.IOException;
import java.io.OutputStream;

/// A stage of a job after the first. The first stage processes the input, and each later stage
/// reads the output of the previous one, as the merge passes of a sort do. Its tasks are scheduled
/// on the workers like any others. Immutable and thread-safe.
public interface Stage {
  /// The number of tasks, 1 or more. Their concatenated outputs are the output of the stage.
  int tasks();

  /// Whether this is the final stage, whose output is the job's result.
  boolean last();

  /// Whether the stage's only task reads the job's input again ([StageInput#jobInput]).
  default boolean readsJobInput() {
    return false;
  }

  /// Runs one task, like [Call#run].
  ///
  /// @param task the task's zero-based index in this stage
  Bytes run(int task, StageInput input, OutputStream output, TaskContext context)
      throws IOException;
}
