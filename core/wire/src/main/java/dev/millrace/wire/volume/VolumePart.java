package dev.millrace.wire.volume;

import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import java.util.List;

/// What one node keeps of a volume: whole chunks, or the shards of one position.
///
/// @param stored the number under which the node keeps it
public record VolumePart(NodeId node, VolumeId stored) {
  /// The parts of a volume's members, in their order.
  public static List<VolumePart> of(Volume row) {
    return row.members().stream()
        .map(member -> new VolumePart(member, row.storedAs(member)))
        .toList();
  }
}
