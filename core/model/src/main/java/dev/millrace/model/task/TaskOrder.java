package dev.millrace.model.task;

import dev.millrace.base.Bytes;
import dev.millrace.model.TaskId;
import dev.millrace.model.VersionWriteSpec;
import java.util.List;
import java.util.Optional;

/// The message with which the balancer (job scheduler) asks a worker to run one attempt of a task.
/// A task processes one *piece* of the input of a job stage.
///
/// @param attempt identifies the attempt in cancellations and reports
/// @param job the job's program and options
/// @param task which of the job's tasks to run
/// @param tried which try of the task this is
/// @param inputOffset the offset of the task's piece in its stage's input
/// @param inputBytes the length of the piece, or 0 for a `reduction`
/// @param parts the input ranges to read, in order. This is empty for a task of a later stage,
///   which reads the previous stage's output as recorded in the catalog
/// @param output how to write the task's output, which is part of the job's result or, before the
///   final stage, intermediate data. If the result consists of files, its key is their prefix
/// @param mostBytes the maximum number of bytes that the task may write. It is unlimited for a
///   `reduction`, and for a shell command, whose sandbox enforces the output limit instead
/// @param last whether this task's output is the last part of the result
/// @param reduction present if the task computes the result by combining the partial results
///   (states) of all pieces
/// @param keys the keys for the data that the task reads and writes, encrypted for its worker;
///   empty on a single machine
public record TaskOrder(
    AttemptId attempt,
    JobProgram job,
    TaskId task,
    Try tried,
    long inputOffset,
    long inputBytes,
    List<InputPart> parts,
    VersionWriteSpec output,
    long mostBytes,
    boolean last,
    Optional<ReductionInput> reduction,
    Bytes keys) {
  /// Which try of a task an attempt is.
  ///
  /// @param number starts at 1
  /// @param limitFactor the multiplier for the job's limits, which is raised after the task has hit
  ///   a limit
  public record Try(int number, int limitFactor) {
    public static final Try FIRST = new Try(1, 1);
  }

  public TaskOrder {
    parts = List.copyOf(parts);
  }

  public TaskOrder withKeys(Bytes encrypted) {
    return new TaskOrder(
        attempt,
        job,
        task,
        tried,
        inputOffset,
        inputBytes,
        parts,
        output,
        mostBytes,
        last,
        reduction,
        encrypted);
  }
}
