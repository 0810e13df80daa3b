package dev.millrace.model.cluster;

import java.time.Duration;
import java.util.List;

/// What the leading master knows of a node now.
///
/// @param pid of its process on its machine; 0 when not known
/// @param version of Millrace; empty when not known
/// @param format the highest feature format that it knows; 0 when not known
/// @param usage its last report, a few seconds old at most while it is open
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record NodeStatus(
    Member member,
    long pid,
    String version,
    int format,
    Contact contact,
    NodeUsage usage,
    Equipment equipment) {
  /// The last sign of life.
  ///
  /// @param age counted from the start of this leader's term at most
  /// @param byPulse false when UDP does not get through, and only the control connection is heard
  /// @param roundTrip zero when not known
  /// @param busy requests and tasks that were under way at the node
  /// @param badLine whether it is heard, and no other node gets data through to it
  public record Contact(
      Duration age, boolean byPulse, Duration roundTrip, int busy, boolean badLine) {

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public Contact(Duration age, boolean byPulse, Duration roundTrip, int busy) {
      this(age, byPulse, roundTrip, busy, false);
    }
  }

  /// The foreign workers that the cluster can reach through this node.
  public List<ClientUsage.Foreign> foreignWorkers() {
    return member.liveness() == Liveness.LOST ? List.of() : usage.clients().workers();
  }
}
