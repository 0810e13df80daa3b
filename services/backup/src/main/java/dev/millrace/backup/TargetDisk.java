package dev.millrace.backup;

import dev.millrace.backup.format.Repository;
import dev.millrace.backup.snapshot.KnownSnapshots;
import dev.millrace.backup.snapshot.ProblemMessages;
import dev.millrace.backup.snapshot.SnapshotState;
import dev.millrace.client.operation.BackupOperations.SnapshotList;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import dev.millrace.monitoring.backup.DiskRecords;
import dev.millrace.monitoring.backup.SnapshotIds;
import dev.millrace.monitoring.backup.StoredDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Reads and updates the catalog's record of one backup disk or bucket, which lists the snapshots
/// that should be on it (see `SnapshotIds`). A backup target may rotate several disks, each with
/// its own record.
///
/// A snapshot is *expected* if it should exist, and *unsettled* while it is being written or
/// deleted. It is *held* if another store may have written it.
final class TargetDisk implements KnownSnapshots {

  private final DiskRecords disks;
  private final String address;
  private final String name;

  TargetDisk(DiskRecords disks, String address, String name) {
    this.disks = disks;
    this.address = address;
    this.name = name;
  }

  StoredDisk stored() {
    return disks.get(address, name);
  }

  void update(UnaryOperator<StoredDisk> change) {
    disks.update(address, name, change);
  }

  @Override
  public List<String> expected() {
    return stored().snapshots().expected();
  }

  @Override
  public List<String> unsettled() {
    return stored().snapshots().unsettled();
  }

  @Override
  public void markUnsettled(List<String> ids) {
    update(disk -> disk.with(disk.snapshots().withUnsettled(ids), disk.lastGoodMillis()));
  }

  @Override
  public void recordDeleted(List<String> ids) {
    update(disk -> disk.with(disk.snapshots().without(ids), disk.lastGoodMillis()));
  }

  /// Records the outcome of inspecting the disk: which snapshots it lists, which of those could be
  /// read (they have a summary), and which are damaged.
  @Override
  public void recordStates(List<SnapshotState> states) {
    List<SnapshotSummary> complete =
        states.stream()
            .filter(SnapshotState::complete)
            .flatMap(it -> it.summary().stream())
            .toList();
    update(disk ->
        disk.with(
            disk.snapshots()
                .afterInspection(
                    ids(states, _ -> true),
                    ids(states, it -> it.summary().isPresent()),
                    ids(states, SnapshotState::damaged)),
            lastCompleteSnapshotMillis(complete, disk.snapshots().held())));
  }

  /// Lists the snapshots on the disk, and records which expected ones have disappeared or
  /// reappeared, so that `millrace health` agrees with the listing.
  SnapshotList list(Repository repository) {
    // A task may add and remove snapshots during the listing. A snapshot therefore counts as
    // missing only if it was expected both before and after it.
    List<String> expected = new ArrayList<>(expected());
    List<String> present = repository.snapshots().ids();
    SnapshotList found = repository.snapshots().list();
    SnapshotIds recorded = stored().snapshots();
    expected.retainAll(Set.copyOf(recorded.expected()));
    List<String> gone = new ArrayList<>(expected);
    gone.removeAll(Set.copyOf(present));
    if (!gone.equals(recorded.missing())) {
      update(disk ->
          disk.with(
              disk.snapshots().withMissing(gone),
              lastCompleteSnapshotMillis(found.snapshots(), recorded.held())));
    }
    return new SnapshotList(
        found.snapshots(),
        Stream.concat(
                found.failures().stream(),
                ProblemMessages.missing(repository, expected, present).stream())
            .toList());
  }

  /// Returns the time of the newest complete snapshot that wasn't written by another store.
  ///
  /// @param unrecognized the ids of the held snapshots
  static Optional<Long> lastCompleteSnapshotMillis(
      List<SnapshotSummary> oldestFirst, List<String> unrecognized) {
    return oldestFirst.reversed().stream()
        .filter(it -> it.missingChunks() == 0 && !unrecognized.contains(it.id()))
        .findFirst()
        .map(SnapshotSummary::createdMillis);
  }

  private static List<String> ids(List<SnapshotState> states, Predicate<SnapshotState> which) {
    return states.stream().filter(which).map(SnapshotState::id).toList();
  }
}
