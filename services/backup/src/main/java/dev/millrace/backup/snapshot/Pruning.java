package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.IndexWriter;
import dev.millrace.backup.format.Repository;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.BackupOperations.SnapshotSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Deletes old snapshots from a backup target, and then the *blobs* (chunks and catalog rows) that
/// no remaining snapshot needs. Blobs are stored in *pack* files, and each pack has a table of
/// contents.
///
/// A prune first marks the blobs that the kept snapshots need, and plans which packs to delete or
/// to rewrite without their unneeded blobs. It deletes nothing if it can't tell which blobs are
/// needed, which happens in three cases:
///
/// - An expected snapshot is missing.
/// - A snapshot's file can't be read.
/// - A kept snapshot's lists of blobs can't all be read, so that it isn't `traced()`.
public final class Pruning {

  /// The number of snapshots that are deleted at a time. Before a batch is deleted, the store
  /// records its snapshots as *unsettled*: their writing or deletion has started, so they may or
  /// may not exist.
  private static final int BATCH = 100;

  /// Decides what a prune keeps.
  ///
  /// @param kept given all snapshots (oldest first) and the ids of the damaged ones, returns the
  ///   ids of the snapshots to keep
  /// @param thorough given the creation time of the oldest kept snapshot, returns whether to remove
  ///   all data of the deleted snapshots, however many packs must be rewritten
  public record Policy(
      BiFunction<List<SnapshotSummary>, Set<String>, Set<String>> kept, LongPredicate thorough) {

    /// Returns a policy that also keeps the given snapshots. They are hidden from the original
    /// policy, so they don't count towards the number of snapshots that it keeps.
    public Policy alsoKeeping(List<String> ids) {
      return new Policy(
          (all, damaged) -> {
            Set<String> chosen = new HashSet<>(ids);
            chosen.addAll(
                kept.apply(all.stream().filter(it -> !ids.contains(it.id())).toList(), damaged));
            return chosen;
          },
          thorough);
    }
  }

  /// The result of a prune or of its dry run.
  ///
  /// @param cleanMillis if present, any data that was deleted from the store before this time is
  ///   gone from the target too
  public record Outcome(
      List<SnapshotSummary> kept,
      List<SnapshotSummary> removed,
      long freedBytes,
      Optional<Long> cleanMillis) {}

  private final Repository repository;
  private final KnownSnapshots knownSnapshots;
  private final Path scratch;
  private final TaskProgress progress;

  public Pruning(
      Repository repository, KnownSnapshots knownSnapshots, Path scratch, TaskProgress progress) {
    this.repository = repository;
    this.knownSnapshots = knownSnapshots;
    this.scratch = scratch;
    this.progress = progress;
  }

  /// Prunes, or with `dryRun` only plans.
  ///
  /// @throws MillraceException CORRUPT_DATA if it can't be determined which blobs the remaining
  ///   snapshots need. Nothing is deleted in that case
  public Outcome run(Policy policy, boolean dryRun) {
    List<String> ids = repository.snapshots().ids();
    try (TargetInspection inspection =
        TargetInspection.begin(repository, scratch, progress, _ -> {})) {
      List<SnapshotState> states = inspection.markNeeded(ids);
      // Stop if a file of the target has newly become unreadable.
      inspection.requireReadable(dryRun);
      knownSnapshots.recordStates(states);
      ProblemMessages.missing(repository, knownSnapshots.expected(), ids).ifPresent(this::refuse);
      // A snapshot has no summary if its file can't be read.
      states.stream().filter(it -> it.summary().isEmpty()).forEach(this::refuse);
      List<SnapshotSummary> all = states.stream().flatMap(it -> it.summary().stream()).toList();
      Set<String> chosen =
          policy.kept.apply(
              all,
              states.stream()
                  .filter(SnapshotState::damaged)
                  .map(SnapshotState::id)
                  .collect(Collectors.toSet()));
      List<SnapshotSummary> kept = all.stream().filter(it -> chosen.contains(it.id())).toList();
      List<SnapshotSummary> removed = all.stream().filter(it -> !chosen.contains(it.id())).toList();
      // Mark again, so that only the blobs of the kept snapshots count as needed.
      if (!removed.isEmpty()) {
        states = inspection.markNeeded(kept.stream().map(SnapshotSummary::id).toList());
      }
      states.stream().filter(it -> !it.traced()).forEach(this::refuse);
      long oldestMillis =
          kept.stream().mapToLong(SnapshotSummary::createdMillis).min().orElse(Long.MIN_VALUE);
      boolean thorough = policy.thorough.test(oldestMillis);
      var newIndex = new IndexWriter(repository);
      var repacking = new Repacking(inspection, newIndex, progress);
      PackPlan plan = repacking.plan(/* chosen= */ _ -> true, thorough);
      inspection.requireReadable(dryRun);
      if (dryRun) {
        return new Outcome(kept, removed, plan.freedBytes(), Optional.empty());
      }
      // An unsettled snapshot may exist although the listing didn't show it. Delete it now, so that
      // it can't reappear after its blobs are gone.
      delete(knownSnapshots.unsettled().stream().filter(id -> !ids.contains(id)).toList());
      delete(removed.stream().map(SnapshotSummary::id).toList());
      long writtenBytes = repository.writtenBytes();
      boolean noUnneededBlobs = deletePacks(inspection, repacking, plan, newIndex, states);
      // The space freed is what was deleted, less what was written for new packs and index files.
      long freedBytes = repacking.deletedBytes() - (repository.writtenBytes() - writtenBytes);
      // Note any known damage for later tasks. A failure to do so is ignored.
      var _ = inspection.writeDamageNote(states);
      // If no unneeded blob is left, the target has nothing that was deleted from the store before
      // the oldest kept snapshot.
      return new Outcome(
          kept,
          removed,
          Math.max(0, freedBytes),
          thorough && noUnneededBlobs && !kept.isEmpty()
              ? Optional.of(oldestMillis)
              : Optional.empty());
    }
  }

  /// Deletes and rewrites packs according to the plan, and replaces the index files. Returns
  /// whether no unneeded blob is left.
  private boolean deletePacks(
      TargetInspection inspection,
      Repacking repacking,
      PackPlan plan,
      IndexWriter newIndex,
      List<SnapshotState> states) {
    BlobIndex index = inspection.index();
    // Delete the temporary files of interrupted writes.
    repository.target().discardPartial();
    // A pack whose table of contents is lost is deleted if the kept snapshots are complete without
    // it. The call returns false if such a pack remains, and that pack may hold unneeded blobs.
    var noUnneededBlobs = new AtomicBoolean(repacking.deletePacksWithoutTable(states, _ -> true));
    boolean hasAllTables = noUnneededBlobs.get();
    // The callback receives each pack that is kept. A kept pack may still contain unneeded blobs.
    repacking.run(
        plan,
        pack -> {
          newIndex.add(pack);
          if (index.neededBlobsIn(pack).blobs().size() < pack.blobs().size()) {
            noUnneededBlobs.set(false);
          }
        });
    // Keep missing packs in the index: they may reappear, and verification reports them until then.
    inspection.missingPacks().forEach(newIndex::add);
    newIndex.flush();
    // The new index is complete, so delete the old index files.
    for (String file : index.packs().indexFiles()) {
      progress.requireSoleWriter();
      // An unreadable index file may hold the only copy of a pack's table of contents, so keep it
      // unless the tables of all packs are known.
      if (hasAllTables || repository.integrity(file).contentAvailable()) {
        repository.delete(file);
      }
    }
    return noUnneededBlobs.get();
  }

  private void refuse(SnapshotState snapshot) {
    refuse(ProblemMessages.damaged(repository, snapshot));
  }

  private void refuse(String finding) {
    throw new MillraceException(ErrorCode.CORRUPT_DATA, finding + ". Nothing was pruned");
  }

  /// Deletes one snapshot that is damaged or `held`. Its blobs remain until the next prune.
  ///
  /// At least one other snapshot must be undamaged. A faulty network share can make every snapshot
  /// look damaged, and that must never cause the target to be emptied.
  ///
  /// @param held true if prunes always keep this snapshot, because it may come from another store's
  ///   history
  /// @param force whether to treat unreadable parts as lost
  public void forget(String id, boolean held, boolean force) {
    repository.snapshots().requireListed(id);
    List<String> ids =
        Stream.concat(repository.snapshots().ids().stream(), Stream.of(id))
            .distinct()
            .sorted()
            .toList();
    try (TargetInspection inspection =
        TargetInspection.begin(repository, scratch, progress, _ -> {})) {
      List<SnapshotState> others = new ArrayList<>(inspection.markNeeded(ids));
      SnapshotState state = others.remove(ids.indexOf(id));
      if (!force && ProblemMessages.unreadableFile(repository, state).isPresent()) {
        throw new MillraceException(
            ErrorCode.IO_ERROR,
            ProblemMessages.damaged(repository, state) + ". Nothing was deleted");
      }
      if (!held && !state.damaged()) {
        throw notDeletedError(
            id, "is intact, so it was kept: use prune to remove intact snapshots");
      }
      if (others.stream().allMatch(SnapshotState::damaged)) {
        throw notDeletedError(
            id,
            "was kept because there is no other undamaged snapshot: create one with 'millrace backup run'");
      }
      delete(List.of(id));
      knownSnapshots.recordStates(others);
    }
  }

  private MillraceException notDeletedError(String id, String why) {
    return repository.target().failure(ErrorCode.PRECONDITION_FAILED, "snapshot " + id + " " + why);
  }

  private void delete(List<String> ids) {
    for (List<String> some : ids.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      knownSnapshots.markUnsettled(some);
      for (String id : some) {
        progress.requireSoleWriter();
        repository.snapshots().delete(id);
      }
      knownSnapshots.recordDeleted(some);
    }
  }
}
