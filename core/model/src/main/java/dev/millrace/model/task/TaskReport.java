package dev.millrace.model.task;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.ErrorMessage;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import java.util.Map;

/// A worker's report to the balancer (job scheduler) about one attempt to run a task.
public sealed interface TaskReport {
  AttemptId attempt();

  /// The resources that the attempt used. Only a final report has them.
  default ResourceUsage usage() {
    return ResourceUsage.NONE;
  }

  /// The attempt has finished computing and will end soon, so another task may start in its worker
  /// slot. This is sent at most once, before the final report. If it is not sent, the attempt
  /// counts against the worker's limit of started tasks until it ends.
  record LeftSlot(AttemptId attempt) implements TaskReport {}

  /// The attempt has ended, and what it wrote is durable.
  record Finished(AttemptId attempt, TaskResult result, ResourceUsage usage) implements TaskReport {
    public Finished(AttemptId attempt, TaskResult result) {
      this(attempt, result, ResourceUsage.NONE);
    }
  }

  /// The attempt has ended without a result.
  ///
  /// @param code CANCELLED, BAD_INPUT, PROGRAM_FAILED, LIMIT_HIT, BUG, or the code of a read or
  ///   write error
  /// @param message a message of the form `what: why: what to do`
  /// @param log the end of the program's standard error
  /// @param details the details of an [ErrorInfo]
  record Failed(
      AttemptId attempt,
      ErrorCode code,
      String message,
      String log,
      ResourceUsage usage,
      Map<String, String> details)
      implements TaskReport {
    public Failed(
        AttemptId attempt, ErrorCode code, String message, String log, ResourceUsage usage) {
      this(attempt, code, message, log, usage, Map.of());
    }

    public Failed(AttemptId attempt, ErrorCode code, String message, String log) {
      this(attempt, code, message, log, ResourceUsage.NONE);
    }

    public ErrorMessage error() {
      return ErrorMessage.of(new ErrorInfo(code.name(), details), message);
    }

    public static Failed cancelled(AttemptId attempt, TaskId task) {
      String message = "task " + task + ": it was cancelled: submit the job again";
      return new Failed(attempt, ErrorCode.CANCELLED, message, "");
    }
  }
}
