package dev.millrace.recovery;

import dev.millrace.base.Id128;
import dev.millrace.model.NodeId;
import dev.millrace.model.Shard;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.wire.volume.VolumePart;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Recreates the rows of volumes that a restored catalog doesn't know, based on what the nodes
/// hold. Not thread-safe.
final class LaterVolumes {
  private final TreeMap<Long, Set<VolumePart>> parts = new TreeMap<>();

  void found(VolumePart part) {
    parts.computeIfAbsent(Shard.owner(part.stored()).value(), _ -> new LinkedHashSet<>()).add(part);
  }

  /// @param anyNode the member to use for a volume of which nothing was found
  void addTo(Catalog restored, NodeId anyNode) {
    long last = parts.isEmpty() ? 0 : parts.lastKey();
    for (long number = 1; number <= last; number++) {
      VolumeId id = new VolumeId(number);
      if (restored.query(new CatalogQuery.GetVolume(id)).isEmpty()) {
        Volume added =
            restored.execute(
                row(id, parts.getOrDefault(number, Set.of(new VolumePart(anyNode, id)))));
        restored.execute(
            new CatalogCommand.ChangeVolume(added.next(Volume.State.CLOSED, added.members())));
      }
    }
  }

  /// Builds the command that creates a volume's row, preferring full copies to shards. Repair fills
  /// the members from any other parts before it deletes them.
  private static CatalogCommand.CreateVolume row(VolumeId id, Set<VolumePart> found) {
    List<NodeId> copies = holders(found, id).toList();
    if (!copies.isEmpty()) {
      return new CatalogCommand.CreateVolume(StoragePolicy.AUTO, copies);
    }
    StoragePolicy.Erasure policy =
        Shard.in(found.iterator().next().stored()).orElseThrow().policy();
    List<NodeId> members = new ArrayList<>();
    for (int index = 0; index < policy.members(); index++) {
      // No node has such an id, so the position is repaired like that of a removed node.
      NodeId vacant = new NodeId(new Id128(-1, index));
      members.add(
          holders(found, new Shard(id, policy, index).stored())
              .filter(node -> !members.contains(node))
              .findFirst()
              .orElse(vacant));
    }
    return new CatalogCommand.CreateVolume(policy, members);
  }

  private static Stream<NodeId> holders(Set<VolumePart> found, VolumeId stored) {
    return found.stream()
        .filter(part -> part.stored().equals(stored))
        .map(VolumePart::node)
        .sorted();
  }
}
