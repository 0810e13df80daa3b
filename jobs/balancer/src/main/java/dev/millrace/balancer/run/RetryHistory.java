package dev.millrace.balancer.run;

import dev.millrace.model.FailureKind;
import dev.millrace.model.NodeId;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.task.TaskAttempt.Cause;
import dev.millrace.model.task.TaskOrder.Try;
import java.util.HashSet;
import java.util.Set;

/// The retry state of a task that needs more than one attempt.
///
/// @param tried the latest try, or the one that the task is waiting for
/// @param cause the reason for that try
/// @param losses the number of attempts that were lost
/// @param faults the number of attempts whose program failed or hit a limit
/// @param deaths the number of workers that died while running the task
/// @param failedOn the workers that ran the failed attempts
public record RetryHistory(
    Try tried, Cause cause, int losses, int faults, int deaths, Set<NodeId> failedOn) {
  public static final RetryHistory NONE =
      new RetryHistory(Try.FIRST, Cause.FIRST, 0, 0, 0, Set.of());

  /// The highest try number, because the id of an output file has only 8 bits for the try that
  /// wrote it.
  private static final int HIGHEST_TRY = 255;

  public RetryHistory {
    failedOn = Set.copyOf(failedOn);
  }

  public RetryHistory next(Cause why) {
    Try next = new Try(Math.min(HIGHEST_TRY, tried.number() + 1), tried.limitFactor());
    return new RetryHistory(next, why, losses, faults, deaths, failedOn);
  }

  public RetryHistory failed(TaskFailure how) {
    Set<NodeId> nodes = new HashSet<>(failedOn);
    nodes.add(how.node());
    Try limited =
        how.kind() == FailureKind.LIMIT
            ? new Try(tried.number(), FailureRule.RETRY_LIMIT_FACTOR)
            : tried;
    return how.kind() == FailureKind.LOST
        ? new RetryHistory(limited, cause, losses + 1, faults, deaths, nodes)
        : new RetryHistory(limited, cause, losses, faults + 1, deaths, nodes);
  }

  public RetryHistory plusDeaths(int more) {
    return new RetryHistory(tried, cause, losses, faults, Math.max(0, deaths + more), failedOn);
  }
}
