package dev.millrace.program;

import dev.millrace.model.TaskResult;
import java.util.List;

/// Decides which stage follows each stage of a job. It must be deterministic and without side
/// effects: when a job continues after a restart, the plan is asked again and must return the same
/// stage.
public interface StagePlan {
  /// Returns the next stage.
  ///
  /// @param stage the number of the stage that has just finished, where 0 is the stage that
  ///   processes the input's pieces; never the last stage
  /// @param results the results of that stage, in order
  Stage nextStage(int stage, List<TaskResult> results);

  /// Whether the first stage's output is expected to be the job's result, and so is stored like
  /// one.
  default boolean mayEndAfterFirstStage(int pieces, long inputBytes) {
    return false;
  }

  /// Whether the output of these pieces is the job's result, so that no stage follows.
  ///
  /// @throws dev.millrace.base.MillraceException if the pieces show that the job has failed
  default boolean endsAfterFirstStage(List<TaskResult> pieces) {
    return false;
  }

  /// Estimates how many more passes over the input's bytes the later stages will make.
  default int passes() {
    return 0;
  }
}
