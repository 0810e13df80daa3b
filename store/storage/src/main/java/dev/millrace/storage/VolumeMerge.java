package dev.millrace.storage;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;
import dev.millrace.model.VolumeId;
import dev.millrace.volumes.DiskStore;
import dev.millrace.volumes.Disks;
import dev.millrace.volumes.VolumeUsage;
import dev.millrace.wire.volume.ChunkSet;
import dev.millrace.wire.volume.VolumeEpoch;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Merges the volumes that lie on two disks of a node. That happens when a repair has copied a
/// volume to one disk while the other was absent. Either copy may have chunks that the other lacks.
public final class VolumeMerge {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMerge.class);

  private VolumeMerge() {}

  /// Whether two different disks have a volume in common.
  public static boolean overlap(DiskStore one, DiskStore other) {
    return !one.id().equals(other.id())
        && one.volumes().stream().anyMatch(volume -> other.holds(volume.id()));
  }

  /// Completes the copy with the later epoch from the other one, and then deletes the other one. It
  /// can be repeated after a crash. No one else may use the disks meanwhile.
  ///
  /// @throws MillraceException when a copy can't be completed; both then stay
  public static void run(NodeId node, DiskStore one, DiskStore other) {
    if (!overlap(one, other)) {
      return;
    }
    Map<VolumeId, VolumeEpoch> epochs =
        other.volumes().stream().collect(Collectors.toMap(VolumeUsage::id, VolumeUsage::epoch));
    for (VolumeUsage volume : one.volumes()) {
      VolumeEpoch there = epochs.get(volume.id());
      if (there != null && there.number() > volume.epoch().number()) {
        merge(node, volume.id(), there, one, other);
      } else if (there != null) {
        merge(node, volume.id(), volume.epoch(), other, one);
      }
    }
  }

  private static void merge(
      NodeId node, VolumeId volume, VolumeEpoch epoch, DiskStore from, DiskStore to) {
    var source = new LocalStorageNodes(new StorageNode(node, from));
    var target = new StorageVolumes(node, new Disks(List.of(to)), source);
    ChunkSet lacking =
        ChunkSet.listed(after -> from.chunks(volume, after.orElse(null), Limits.PAGE_ENTRIES))
            .minus(target.census(volume, ChunkSet.EMPTY));
    if (!lacking.isEmpty()) {
      target.open(volume, epoch.number());
      for (ChunkSet part : lacking.parts(Limits.PAGE_ENTRIES)) {
        if (!target.pull(volume, epoch.number(), part, node).isEmpty()) {
          throw new MillraceException(
              ErrorCode.CORRUPT_DATA,
              "disk "
                  + from.path()
                  + ": volume "
                  + volume
                  + " is on "
                  + to.path()
                  + " too, and can't be read whole to merge them: check this disk, or unmount it");
        }
      }
      to.enter(volume, epoch);
    }
    from.drop(volume, epoch.number());
    LOG.info(
        "event=volume-merged volume={} from={} to={} chunks={}",
        volume,
        from.path(),
        to.path(),
        lacking.size());
  }
}
