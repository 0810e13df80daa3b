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

/// A storage node at one moment, as a place for volumes.
///
/// @param inventory absent while the node does not answer
record StorageHost(Member member, Presence presence, Optional<Inventory> inventory) {
  /// How far a node can be relied on, from best to worst.
  enum Presence {
    READY,
    /// The node is silent or failing for a moment. Writers prefer other nodes, or wait for it.
    DOUBTFUL,
    /// The node's volumes are closed, and writes go on without it.
    AWAY,
    /// The node's copies do not count.
    LOST,
    /// The node's copies are replaced.
    GONE
  }

  /// The state that concerns all volumes: without the holdings and the amount of free space.
  List<Object> outline() {
    return List.of(
        member,
        presence,
        inventory.map(Inventory::revision),
        roomBytes() > 0,
        absentDisks().size());
  }

  NodeId id() {
    return member.id();
  }

  boolean ready() {
    return presence == Presence.READY;
  }

  boolean lost() {
    return presence == Presence.LOST || presence == Presence.GONE;
  }

  boolean serving() {
    return member.standing() == Standing.SERVING;
  }

  Optional<Inventory.Holding> holding(VolumeId volume) {
    return inventory.map(known -> known.volumes().get(volume));
  }

  /// Whether its copy of a volume turned read-only after an error of the disk.
  boolean failing(VolumeId volume) {
    return holding(volume).filter(held -> !held.writable()).isPresent();
  }

  /// What the node holds for a row: a copy, or the shards of its position.
  Optional<Inventory.Holding> holding(Volume row) {
    return row.striped() && !row.members().contains(id())
        ? Optional.empty()
        : holding(row.storedAs(id()));
  }

  boolean failing(Volume row) {
    return holding(row).filter(held -> !held.writable()).isPresent();
  }

  /// The disks that have space for another volume.
  List<DiskInfo> roomyDisks() {
    return disks().stream()
        .filter(disk ->
            disk.writable()
                && disk.freeBytes() - disk.headRoomBytes() >= VolumePlacement.MIN_ROOM_BYTES)
        .toList();
  }

  List<DiskInfo> absentDisks() {
    return disks().stream().filter(DiskInfo::absent).toList();
  }

  private List<DiskInfo> disks() {
    return inventory.map(Inventory::disks).orElse(List.of());
  }

  long roomBytes() {
    return roomyDisks().stream().mapToLong(disk -> disk.freeBytes() - disk.headRoomBytes()).sum();
  }

  /// The part of its disks that would be in use with `moreBytes` added, from 0 to 1.
  double fill(long moreBytes) {
    return 1
        - (double) (roomBytes() - moreBytes)
            / Math.max(1, disks().stream().mapToLong(DiskInfo::capacityBytes).sum());
  }

  boolean takesWrites() {
    return ready() && serving() && roomBytes() > 0;
  }

  /// Whether the node takes writes, or may do so in a moment.
  boolean mayTakeWrites() {
    return (ready() || presence == Presence.DOUBTFUL)
        && serving()
        && (inventory.isEmpty() || roomBytes() > 0);
  }

  /// Why it takes no writes, such as `node 8c11 is lost`.
  String obstacle() {
    boolean open = member.liveness() == Liveness.OPEN && serving();
    return "node "
        + id().brief()
        + (!open
            ? " is " + member.state()
            : !ready()
                ? " is not responding"
                : absentDisks().isEmpty() ? " is full" : " lacks a disk");
  }
}
