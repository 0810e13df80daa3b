package dev.millrace.node;

import dev.millrace.client.operation.DutyOperations.DutyCondition;
import dev.millrace.client.operation.DutyOperations.DutyList;
import dev.millrace.client.operation.DutyOperations.DutyStatus;
import dev.millrace.cluster.duty.NodeDuties;
import dev.millrace.net.duty.DutyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts the states of duties (recurring background tasks) into an API response.
final class DutyListing {
  private DutyListing() {}

  /// Lists the duties of all nodes. If the current states of a node's duties are unknown, the node
  /// gets an entry named `*` with the reason, followed by its last known states, if there are any.
  ///
  /// @param running false if no node is running, and a command has opened the data directory
  ///   itself. Healthy duties are then reported as stopped
  static DutyList of(List<NodeDuties> nodes, boolean running) {
    List<DutyStatus> duties = new ArrayList<>();
    for (NodeDuties node : nodes) {
      String id = node.node().brief();
      if (node.unknown().isPresent()) {
        duties.add(
            new DutyStatus(
                "*",
                id,
                DutyCondition.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                node.unknown(),
                /* overdue= */ Optional.empty()));
      }
      for (DutyState state : node.states()) {
        duties.add(
            new DutyStatus(
                state.name(),
                id,
                condition(state.status(), running),
                Optional.of(state.lastSuccessMillis()).filter(millis -> millis > 0),
                Optional.of(state.failures()),
                Optional.of(state.lastError()).filter(error -> !error.isEmpty()),
                Optional.of(state.status() == DutyState.Status.OVERDUE)));
      }
    }
    return new DutyList(duties);
  }

  private static DutyCondition condition(DutyState.Status status, boolean running) {
    return switch (status) {
      case OK -> running ? DutyCondition.OK : DutyCondition.STOPPED;
      case PENDING -> running ? DutyCondition.PENDING : DutyCondition.STOPPED;
      case PAUSED -> running ? DutyCondition.PAUSED : DutyCondition.STOPPED;
      case RETRYING -> DutyCondition.RETRYING;
      case FAILING, OVERDUE -> DutyCondition.FAILING;
    };
  }
}
