package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;
import java.util.List;
import java.util.Optional;

/// Operations that report on the nodes' recurring background tasks (duties).
public final class DutyOperations {

  /// The state of a duty.
  public enum DutyCondition {
    /// The duty's last run has succeeded.
    OK,
    /// The duty has not run yet.
    PENDING,
    /// The node isn't running, and the duty's last run didn't fail.
    STOPPED,
    /// The duty waits until a restored store is resumed.
    PAUSED,
    /// The duty's last run failed, but it hasn't been failing for long enough to count as a
    /// problem.
    RETRYING,
    /// The duty keeps failing or is overdue, and the store is not healthy.
    FAILING,
    /// The duty's node is unreachable.
    UNKNOWN
  }

  /// The status of one background task on one node. An unreachable node has a single entry, named
  /// `*`.
  ///
  /// @param node the node's short id
  /// @param failures the number of failures since the last success, or absent if unknown
  /// @param lastError the cause of the latest failure, or why the state is unknown
  /// @param overdue true if a run has stopped making progress. The state is then `FAILING`. It is
  ///   absent if the node is unreachable
  public record DutyStatus(
      String name,
      String node,
      DutyCondition state,
      Optional<Long> lastSuccessMillis,
      Optional<Long> failures,
      Optional<String> lastError,
      Optional<Boolean> overdue) {}

  public record DutyList(List<DutyStatus> duties) {}

  public static final Operation<Operation.None, DutyList> LIST_DUTIES =
      Operation.of(
          "list-duties",
          "GET /duties",
          Permission.ADMINISTRATOR,
          Operation.None.class,
          DutyList.class,
          "Lists the background tasks on all nodes, with their last success and failures");

  private DutyOperations() {}
}
