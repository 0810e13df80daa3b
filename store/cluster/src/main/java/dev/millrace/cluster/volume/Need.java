package dev.millrace.cluster.volume;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shortfall;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// What a writer's volume must be like, with the nodes as they are now.
///
/// @param copies as many as are possible, up to the policy's target
/// @param nodes on which the volume may lie
record Need(StoragePolicy policy, int copies, List<Site> nodes, Sites sites) {
  /// Decides it. Nodes that are to be avoided or are in doubt are used only where a copy would be
  /// missing without them.
  ///
  /// @throws MillraceException DISK_FULL or UNAVAILABLE when not even the policy's minimum is
  ///   possible
  static Need of(StoragePolicy policy, Set<NodeId> avoid, Sites sites) {
    List<Site> possible = sites.where(Site::mayTakeWrites);
    int copies = sites.copies(policy, possible);
    int minimum = policy.minimum(sites.domains());
    if (copies < minimum) {
      boolean full =
          sites.copies(policy, sites.where(site -> site.ready() && site.serving())) >= minimum;
      throw new MillraceException(
          full ? ErrorCode.DISK_FULL : ErrorCode.UNAVAILABLE,
          "write: "
              + copies
              + " of "
              + sites.target(policy)
              + (policy instanceof StoragePolicy.Erasure ? " shards" : " copies")
              + " are possible, and "
              + policy
              + " needs at least "
              + minimum
              + " ("
              + sites.obstacles()
              + "): "
              + (full
                  ? "free space, add a disk or add a node"
                  : "start the missing nodes, or add a node"));
    }
    List<Site> ready = sites.where(Site::takesWrites);
    List<Site> preferred = ready.stream().filter(site -> !avoid.contains(site.id())).toList();
    for (List<Site> nodes : List.of(preferred, ready)) {
      if (sites.copies(policy, nodes) == copies) {
        return new Need(policy, copies, nodes, sites);
      }
    }
    return new Need(
        policy,
        copies,
        possible.stream().filter(site -> site.ready() || !avoid.contains(site.id())).toList(),
        sites);
  }

  boolean isMetBy(Volume row) {
    return row.policy().equals(policy)
        && Sites.ids(nodes).containsAll(row.members())
        && sites.copies(policy, sites.members(row)) == copies;
  }

  /// The nodes that have more disks than open volumes. None while copies are missing: each such
  /// volume needs a repair later.
  List<Site> idle(List<Volume> open) {
    return copies < sites.target(policy) || !nodes.stream().allMatch(Site::ready)
        ? List.of()
        : nodes.stream()
            .filter(site ->
                open.stream().filter(row -> row.members().contains(site.id())).count()
                    < site.roomyDisks().size())
            .toList();
  }

  /// The members of a new volume.
  ///
  /// @param first nodes to choose before the others
  /// @throws MillraceException UNAVAILABLE while a node that it needs is in doubt
  List<Site> place(List<Site> first, RandomGenerator random) {
    List<Site> members =
        sites.spread(
            policy,
            sites.byRoom(random).stream()
                .filter(nodes::contains)
                .sorted(Comparator.comparing(site -> !first.contains(site)))
                .toList());
    if (members.size() < copies) {
      throw new MillraceException(
          ErrorCode.UNAVAILABLE, "write: " + sites.obstacles() + ": try again in a moment");
    }
    return members;
  }

  Optional<Shortfall> shortfall() {
    int target = sites.target(policy);
    return copies < target
        ? Optional.of(
            new Shortfall(
                copies, target, sites.obstacles(), policy instanceof StoragePolicy.Erasure))
        : Optional.empty();
  }
}
