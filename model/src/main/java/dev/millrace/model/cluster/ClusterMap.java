package dev.millrace.model.cluster;

import dev.millrace.model.ClusterId;
import dev.millrace.model.NodeId;
import java.util.List;
import java.util.Optional;

/// Who belongs to a cluster. A removed node is not in the map.
///
/// @param lineage grows when the catalog is restored, or recovered from one master
/// @param epoch grows with each change within a lineage, also from one leader to the next
/// @param leader the master that made this map; absent when none has led yet
public record ClusterMap(
    ClusterId cluster, long lineage, long epoch, Optional<NodeId> leader, List<Member> members) {
  public ClusterMap {
    members = List.copyOf(members);
  }

  public Optional<Member> member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /// The members that have a role, in any state.
  public List<Member> with(Role role) {
    return members.stream().filter(member -> member.has(role)).toList();
  }
}
