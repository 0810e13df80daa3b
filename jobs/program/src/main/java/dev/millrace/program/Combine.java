package dev.millrace.program;

import dev.millrace.model.TaskResult;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Describes how the outputs of a job's tasks are combined into its result. Each task processes one
/// *piece* of the input, and may return a small *state* in addition to its output.
public sealed interface Combine {
  /// The outputs are concatenated in order. This costs nothing, because no bytes are copied. Unless
  /// the job uses volunteer PCs, the beginning of the result can be read while later pieces are
  /// still running.
  record ConcatenateInOrder() implements Combine {}

  /// One additional task computes the result from the states that the pieces returned.
  record Aggregate(Reduction reduction) implements Combine {}

  /// The outputs are not combined. Instead, each task writes files ([TaskContext#beginFile]), which
  /// are published together under the job's output key when all tasks have finished. If two tasks
  /// write a file with the same name, the job fails. A job can write up to
  /// [dev.millrace.model.catalog.CatalogCommand.PublishFiles#FILES] files.
  record Files() implements Combine {}

  /// Further stages compute the result. Their tasks run in worker slots, like the pieces. The
  /// result is the concatenated output of the last stage.
  record Stages(StagePlan plan) implements Combine {}

  /// Computes a job's result from the states and counters of its pieces.
  interface Reduction {
    /// Writes the job's result. The states of all pieces are in memory at the same time. If the job
    /// is cancelled, it stops at this method's next write. Only the counters and states in
    /// `results` are meaningful here.
    ///
    /// @param inputs all inputs, in job order
    /// @param results the task results in piece order. The pieces cover the concatenated inputs
    ///   exactly
    void reduce(List<InputFile> inputs, List<TaskResult> results, OutputStream result)
        throws IOException;
  }

  /// One input of the job.
  ///
  /// @param label the name under which the input appears in results; empty if it has no name
  record InputFile(String label, long sizeBytes) {}
}
