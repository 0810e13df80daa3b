package dev.millrace.wire.volume;

import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.List;

/// One node's part of a volume: either whole chunks, or the shards for one position.
///
/// @param stored the local volume id under which the node stores it
public record VolumePart(NodeId node, VolumeId stored) {
  /// The parts of a volume's members, in their order.
  public static List<VolumePart> of(Volume row) {
    return row.members().stream()
        .map(member -> new VolumePart(member, row.storedAs(member)))
        .toList();
  }
}
