package dev.millrace.model.task;

import dev.millrace.model.JobId;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import java.util.Optional;

/// A task attempt that a worker is running, or whose result it still holds because no balancer (job
/// scheduler) has told it to release the result.
///
/// @param inputOffset the offset of the task's piece, which is the part of its stage's input that
///   it processes
/// @param inputBytes the length of the piece
/// @param result absent while the attempt is running
public record HeldAttempt(
    AttemptId attempt,
    JobId job,
    TaskId task,
    long inputOffset,
    long inputBytes,
    Optional<TaskResult> result) {
  public static HeldAttempt of(TaskOrder order, Optional<TaskResult> result) {
    return new HeldAttempt(
        order.attempt(),
        order.job().job(),
        order.task(),
        order.inputOffset(),
        order.inputBytes(),
        result);
  }

  public HeldAttempt with(Optional<TaskResult> other) {
    return new HeldAttempt(attempt, job, task, inputOffset, inputBytes, other);
  }
}
