package dev.millrace.balancer.schedule;

import dev.millrace.model.ChunkId;
import dev.millrace.model.Extent;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.TaskResult;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The volume map as the balancer last read it. Immutable.
final class VolumeSites {
  static final VolumeSites NONE = new VolumeSites(List.of());

  private final Map<VolumeId, List<NodeId>> members = new HashMap<>();
  private final Map<VolumeId, StoragePolicy.Erasure> striped = new HashMap<>();
  private final Set<VolumeId> lost = new HashSet<>();

  VolumeSites(List<Volume> volumes) {
    for (Volume volume : volumes) {
      members.put(volume.id(), volume.members());
      if (volume.policy() instanceof StoragePolicy.Erasure policy) {
        striped.put(volume.id(), policy);
      }
      if (volume.state() == Volume.State.LOST) {
        lost.add(volume.id());
      }
    }
  }

  /// Empty for an unknown volume.
  List<NodeId> members(VolumeId volume) {
    return members.getOrDefault(volume, List.of());
  }

  /// Absent for a volume of whole chunks.
  Optional<StoragePolicy.Erasure> stripes(VolumeId volume) {
    return Optional.ofNullable(striped.get(volume));
  }

  boolean knows(Collection<VolumeId> volumes) {
    return members.keySet().containsAll(volumes);
  }

  boolean anyLost() {
    return !lost.isEmpty();
  }

  /// Whether no copy is left of some part of a task's output.
  boolean lost(TaskResult result) {
    return volumes(result).anyMatch(lost::contains);
  }

  /// Whether some part of a task's output can't be read without these nodes.
  boolean onlyOn(Set<NodeId> nodes, TaskResult result) {
    return volumes(result)
        .filter(volume -> !members(volume).isEmpty())
        .anyMatch(volume ->
            members(volume).stream().filter(node -> !nodes.contains(node)).count()
                < stripes(volume).map(StoragePolicy::needed).orElse(1));
  }

  private static Stream<VolumeId> volumes(TaskResult result) {
    return result.output().extents().stream()
        .map(Extent::chunk)
        .filter(chunk -> !chunk.inline())
        .map(ChunkId::volume);
  }
}
