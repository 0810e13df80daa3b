package dev.millrace.model.cluster;

import java.time.Duration;
import java.util.List;

/// The leader's current view of a node.
///
/// @param pid the node's process id on its machine, or 0 if unknown
/// @param version the Millrace version, or empty if unknown
/// @param format the newest version of the stored data format that the node supports, or 0 if
///   unknown
/// @param usage the node's latest report, which is at most a few seconds old while the node is
///   responding
public record NodeStatus(
    Member member,
    long pid,
    String version,
    int format,
    Contact contact,
    NodeUsage usage,
    Equipment equipment) {
  /// The leader's most recent contact with a node.
  ///
  /// @param age the time since that contact, but no longer than the current leader's term
  /// @param byPulse whether UDP heartbeats get through. If not, the node is heard only on its
  ///   control connection
  /// @param roundTrip zero if unknown
  /// @param busy the number of requests and tasks that were in progress on the node
  /// @param badLine whether the leader hears from the node, but no other node can send data to it
  public record Contact(
      Duration age, boolean byPulse, Duration roundTrip, int busy, boolean badLine) {}

  /// The external programs that are connected to this node as workers. Empty if the node is lost,
  /// because the cluster can't reach them then.
  public List<ClientUsage.Foreign> foreignWorkers() {
    return member.liveness() == Liveness.LOST ? List.of() : usage.clients().workers();
  }
}
