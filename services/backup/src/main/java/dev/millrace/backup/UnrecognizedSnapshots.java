package dev.millrace.backup;

import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.backup.format.TargetMarker;
import dev.millrace.backup.format.TargetSecrets;
import dev.millrace.backup.snapshot.SnapshotWriter;
import dev.millrace.monitoring.backup.BackupRecords;
import dev.millrace.monitoring.backup.BackupRecords.StoredTarget;
import dev.millrace.monitoring.backup.DiskRecords;
import dev.millrace.monitoring.backup.StoredDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the snapshots at a backup target that another store may have written. This is needed when
/// a restored store takes over the target, because the original store may have kept running and
/// making backups. Such snapshots are *held*: they are never pruned automatically, because they may
/// contain files that this store lacks.
record UnrecognizedSnapshots(SnapshotWriter.Source store, TargetSecrets target) {

  private static final int MAX_LISTED_IDS = 10;

  /// Returns the ids of the held snapshots, oldest first.
  ///
  /// A snapshot that was already held stays held. Any other snapshot becomes held unless it is
  /// known to be this store's. That is the case if this store already owned the target, if its
  /// records list the snapshot as `expected`, or if `isFromThisStore` accepts the snapshot.
  ///
  /// @param marker the target's marker file, which gives its owner and its disk's name, as it was
  ///   before the takeover
  List<String> find(Repository repository, Optional<TargetMarker> marker) {
    String address = repository.target().address();
    String name = marker.map(TargetMarker::diskName).orElse(TargetMarker.FIRST_DISK);
    List<StoredTarget> registeredTargets =
        new BackupRecords(store.catalog())
            .targets().stream()
                .filter(it ->
                    it.address().equals(address) || target.isSameAs(it.sealed(), store.keys()))
                .toList();
    var records = new DiskRecords(store.catalog(), store.clock());
    List<StoredDisk> disks =
        registeredTargets.stream()
            .flatMap(it -> records.disksOf(it.address()).stream())
            .filter(it -> it.name().equals(name))
            .toList();
    Set<String> held = new HashSet<>();
    Set<String> written = new HashSet<>();
    for (StoredDisk disk : disks) {
      held.addAll(disk.snapshots().held());
      written.addAll(disk.snapshots().expected());
    }
    boolean owned =
        registeredTargets.stream()
            .anyMatch(it -> marker.map(TargetMarker::owner).equals(Optional.of(it.owner())));
    // Find the time of the latest snapshot that is known to belong to this store's history. There
    // are two sources. Each disk's record has the time of its last good snapshot. And a target's
    // record without an owner has the time of the snapshot from which this store was restored,
    // because a restore clears the owner and stores that time.
    long lastOwnSnapshotMillis =
        Stream.concat(
                disks.stream().map(StoredDisk::lastGoodMillis),
                registeredTargets.stream()
                    .filter(it -> it.owner().isEmpty())
                    .map(StoredTarget::lastGoodMillis))
            .flatMap(Optional::stream)
            .max(Long::compare)
            .orElse(Long.MIN_VALUE);
    return repository.snapshots().ids().stream()
        .filter(id ->
            held.contains(id)
                || !(owned
                    || written.contains(id)
                    || repository
                        .snapshots()
                        .find(id)
                        .filter(it -> isFromThisStore(it, lastOwnSnapshotMillis))
                        .isPresent()))
        .toList();
  }

  /// Returns whether a snapshot belongs to this store's history, because it is old enough or has
  /// this store's master keys. Every restore adds a master key, so no other store has the same set
  /// of keys.
  private boolean isFromThisStore(Snapshot snapshot, long lastOwnSnapshotMillis) {
    return snapshot.createdMillis() <= lastOwnSnapshotMillis
        || snapshot.keys().exportInUse().equals(store.keys().exportInUse());
  }

  /// Returns a notice about the held snapshots for the administrator, or empty if there are none.
  static Optional<String> describe(List<String> ids) {
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "snapshots that another store may have written are kept until you forget each by name (%s: %s%s). They may have files that this store lacks: run 'millrace backup get TARGET BUCKET/ --snapshot ID -o mr://BUCKET/ --dry-run' to list them"
                .formatted(
                    ids.size(),
                    ids.size() > MAX_LISTED_IDS ? "…, " : "",
                    String.join(
                        ", ", ids.subList(Math.max(0, ids.size() - MAX_LISTED_IDS), ids.size()))));
  }
}
