package dev.millrace.cluster.volume;

import dev.millrace.cluster.VolumePlacement;
import dev.millrace.model.DiskInfo;
import dev.millrace.model.NodeId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Standing;
import dev.millrace.wire.volume.Inventory;
import java.util.List;
import java.util.Optional;

/// A snapshot of one storage node, used for placing and repairing volumes (groups of chunks that
/// are stored together).
///
/// @param member the node's entry in the cluster's membership. Its *liveness* says whether the node
///   is running, and its *standing* whether it is in service or being drained
/// @param presence how far the node can be relied on, judging by its liveness and its responses to
///   the leader's requests
/// @param inventory the node's disks and volumes, or empty while it isn't responding
record StorageHost(Member member, Presence presence, Optional<Inventory> inventory) {
  /// How far a node can be relied on, from best to worst.
  enum Presence {
    READY,
    /// The node is briefly unresponsive or failing. Writers prefer other nodes, or wait for it.
    DOUBTFUL,
    /// The node has been unavailable for longer than writers wait, but isn't considered lost. Its
    /// volumes are closed, and writes continue without it.
    AWAY,
    /// The node has stopped responding altogether, but may return. Its copies no longer count as
    /// available, but aren't replaced yet.
    LOST,
    /// The node is lost and isn't expected back, so its copies are being replaced.
    GONE
  }

  /// Returns a summary that is compared to detect changes that affect all volumes. It leaves out
  /// the individual volumes that the node holds, and its exact free space.
  List<Object> summary() {
    return List.of(
        member,
        presence,
        inventory.map(Inventory::revision),
        usableBytes() > 0,
        absentDisks().size());
  }

  NodeId id() {
    return member.id();
  }

  boolean ready() {
    return presence == Presence.READY;
  }

  boolean lostOrGone() {
    return presence == Presence.LOST || presence == Presence.GONE;
  }

  /// Whether the node is in service, rather than drained or being drained.
  boolean serving() {
    return member.standing() == Standing.SERVING;
  }

  Optional<Inventory.Holding> holding(VolumeId volume) {
    return inventory.map(reported -> reported.volumes().get(volume));
  }

  /// Whether the node's copy of a volume has become read-only after a disk error.
  boolean hasReadOnlyCopy(VolumeId volume) {
    return holding(volume).filter(held -> !held.writable()).isPresent();
  }

  /// Returns what the node holds of a volume. That is a full copy if the volume is replicated. If
  /// it is erasure-coded, it is the shards that the volume's member list assigns to this node, so a
  /// node that isn't a member holds nothing.
  Optional<Inventory.Holding> holding(Volume volume) {
    return volume.striped() && !volume.members().contains(id())
        ? Optional.empty()
        : holding(volume.storedAs(id()));
  }

  boolean hasReadOnlyCopy(Volume volume) {
    return holding(volume).filter(held -> !held.writable()).isPresent();
  }

  /// The disks that have space for another volume.
  List<DiskInfo> disksWithSpace() {
    return disks().stream()
        .filter(disk ->
            disk.writable()
                && disk.freeBytes() - disk.headRoomBytes() >= VolumePlacement.MIN_FREE_BYTES)
        .toList();
  }

  List<DiskInfo> absentDisks() {
    return disks().stream().filter(DiskInfo::absent).toList();
  }

  private List<DiskInfo> disks() {
    return inventory.map(Inventory::disks).orElse(List.of());
  }

  long usableBytes() {
    return disksWithSpace().stream()
        .mapToLong(disk -> disk.freeBytes() - disk.headRoomBytes())
        .sum();
  }

  /// Returns the fraction of the node's disk space that would be in use if `moreBytes` were added.
  double usedFraction(long moreBytes) {
    return 1
        - (double) (usableBytes() - moreBytes)
            / Math.max(1, disks().stream().mapToLong(DiskInfo::capacityBytes).sum());
  }

  boolean takesWrites() {
    return ready() && serving() && usableBytes() > 0;
  }

  /// Whether the node accepts writes, or may do so shortly.
  boolean mayTakeWrites() {
    return (ready() || presence == Presence.DOUBTFUL)
        && serving()
        && (inventory.isEmpty() || usableBytes() > 0);
  }

  /// Explains why the node accepts no writes, as in `node 8c11 is lost`.
  String unwritableReason() {
    // `OPEN` is the liveness of a node that is running normally.
    boolean runningAndServing = member.liveness() == Liveness.OPEN && serving();
    return "node "
        + id().brief()
        + (!runningAndServing
            ? " is " + member.state()
            : !ready()
                ? " is not responding"
                : absentDisks().isEmpty() ? " is full" : " lacks a disk");
  }
}
