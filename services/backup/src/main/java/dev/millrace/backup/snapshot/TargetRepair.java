package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.IndexWriter;
import dev.millrace.backup.format.Integrity;
import dev.millrace.backup.format.Pack;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.TargetMarker;
import dev.millrace.base.Id128;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The last phase of a backup run, which repairs the *target*: the folder or bucket that holds the
/// backups. It checks that the target has everything that each snapshot needs, rewrites damaged
/// files from their parity data or second copy, and adds missing second copies. If the recovery key
/// has been replaced, it re-encrypts all files with the new key.
///
/// The data is stored as *blobs* (chunks and catalog rows) in *pack* files, and index files hold
/// the packs' tables of contents. A *document* is a metadata file, such as a snapshot's file. A
/// damaged file is `CORRECTED` if it can be fully recovered, `LOST` if it can't, and `UNREADABLE`
/// if a read error leaves its state unknown.
public final class TargetRepair {

  /// The result of the repair.
  ///
  /// @param states the states of all snapshots, oldest first
  /// @param failures the problems that are new or still unresolved
  /// @param hasEarlierKey whether some files are still encrypted with a replaced key
  public record Outcome(List<SnapshotState> states, List<String> failures, boolean hasEarlierKey) {}

  private final Repository repository;
  private final KnownSnapshots knownSnapshots;
  private final TaskProgress progress;
  private final IndexWriter newIndex;

  public TargetRepair(Repository repository, KnownSnapshots knownSnapshots, TaskProgress progress) {
    this.repository = repository;
    this.knownSnapshots = knownSnapshots;
    this.progress = progress;
    this.newIndex = new IndexWriter(repository);
  }

  /// Repairs the target's documents, packs and index files, in that order.
  ///
  /// @param marker the file that identifies the target's owner. It also lists any replaced recovery
  ///   keys, which are removed from it once no damage is left
  /// @param scratch a folder for temporary files
  public Outcome run(TargetMarker marker, Path scratch) {
    List<String> ids = repository.snapshots().ids();
    try (TargetInspection inspection =
        TargetInspection.begin(repository, scratch, progress, newIndex::add)) {
      List<SnapshotState> states = inspection.markNeeded(ids);
      knownSnapshots.recordStates(states);
      Optional<String> missing =
          ProblemMessages.missing(repository, knownSnapshots.expected(), ids);
      boolean keyWasReplaced = !marker.earlierKeys().isEmpty();
      TargetInspection.documents(ids).forEach(this::repair);
      repairPacks(inspection.index(), keyWasReplaced);
      // Lost packs may be deleted only if it is known which blobs every snapshot needs. So no
      // snapshot may be missing, not even one that was being written or deleted (`unsettled`), and
      // all of each snapshot's lists of blobs must have been read (`traced`).
      boolean allBlobsKnown =
          missing.isEmpty()
              && ids.containsAll(knownSnapshots.unsettled())
              && states.stream().allMatch(SnapshotState::traced);
      // Whether the table of contents of every remaining pack is known.
      boolean hasAllTables = allBlobsKnown && removeLostPacks(inspection, states);
      newIndex.flush();
      repairIndex(inspection.index(), keyWasReplaced, hasAllTables);
      List<String> failures = new ArrayList<>(missing.stream().toList());
      failures.addAll(failures(inspection, states));
      // Record the damage for the next run. This returns an error message if it fails.
      inspection.writeDamageNote(states).ifPresent(failures::add);
      boolean undamaged =
          failures.isEmpty()
              && repository.damage().isEmpty()
              && states.stream().noneMatch(SnapshotState::damaged);
      if (keyWasReplaced && undamaged) {
        progress.requireSoleWriter();
        repository.claim(new TargetMarker(marker.owner(), marker.disk(), List.of()));
      }
      return new Outcome(states, failures, keyWasReplaced && !undamaged);
    }
  }

  private void repair(String document) {
    progress.check();
    if (repository.needsRepair(document)) {
      progress.requireSoleWriter();
      repository.repair(document);
    }
  }

  /// Rewrites each recoverable pack that has a damaged copy, lacks its second copy, or is encrypted
  /// with a replaced key. A pack needs a second copy if it holds catalog blobs.
  private void repairPacks(BlobIndex index, boolean keyWasReplaced) {
    try (var pool = WorkerPool.withShortQueue(() -> new PackReader(repository))) {
      index
          .packs()
          .forEach(pack -> {
            String file = Pack.file(pack.id());
            boolean hasCopy = index.packs().isStoredTwice(pack.id());
            boolean storeTwice =
                hasCopy || pack.blobs().stream().map(Pack.Blob::id).anyMatch(index::isCatalogBlob);
            Integrity found = repository.integrity(file);
            boolean needsRewrite =
                storeTwice != hasCopy
                    || found == Integrity.CORRECTED
                    || repository.integrity(Repository.secondCopyName(file)) == Integrity.CORRECTED;
            if (found.contentAvailable() && (needsRewrite || keyWasReplaced)) {
              pool.submit(reader -> {
                if (needsRewrite || !reader.hasNewestKey(pack, hasCopy)) {
                  progress.requireSoleWriter();
                  reader.rewrite(pack, storeTwice);
                }
                progress.report(repository.writtenBytes(), /* totalBytes= */ 0);
              });
            }
          });
      pool.await();
    }
  }

  /// Deletes packs that were read and found corrupt, once everything needed from them is stored
  /// elsewhere. Returns whether the table of contents of every remaining pack is known.
  private boolean removeLostPacks(TargetInspection inspection, List<SnapshotState> states) {
    Set<Id128> lost =
        repository.damage().entrySet().stream()
            .filter(it -> it.getValue() == Integrity.LOST)
            .flatMap(it -> Pack.idOf(it.getKey()).stream())
            .collect(Collectors.toSet());
    var repacking = new Repacking(inspection, newIndex, progress);
    if (!lost.isEmpty()) {
      repacking.run(repacking.plan(lost::contains, /* thorough= */ false), _ -> {});
    }
    return repacking.deletePacksWithoutTable(states, lost::contains);
  }

  /// Repairs the index files. A lost index file is deleted if the tables of contents of all packs
  /// are known, because its packs have then been added to a new index file.
  private void repairIndex(BlobIndex index, boolean keyWasReplaced, boolean hasAllTables) {
    for (String file : index.packs().indexFiles()) {
      Integrity found = repository.integrity(file);
      if (found == Integrity.LOST && hasAllTables) {
        progress.requireSoleWriter();
        repository.delete(file);
      } else if (found == Integrity.CORRECTED || keyWasReplaced) {
        repair(file);
      }
    }
  }

  /// Returns the failures to report. A known loss is left out, so that it doesn't fail every later
  /// run. That leaves:
  ///
  /// - a newly damaged file whose content can't be recovered;
  /// - a file that is still unreadable, as long as any snapshot is damaged and so may need it;
  /// - a damaged snapshot that lacks more blobs than the last run recorded.
  private List<String> failures(TargetInspection inspection, List<SnapshotState> states) {
    boolean damaged = states.stream().anyMatch(SnapshotState::damaged);
    Set<String> newlyDamagedFiles = Set.copyOf(inspection.newDamage());
    Map<String, Long> recorded = inspection.recordedDamage().snapshots();
    return Stream.concat(
            repository.damage().entrySet().stream()
                .filter(it ->
                    newlyDamagedFiles.contains(it.getKey())
                        ? !it.getValue().contentAvailable()
                        : damaged && it.getValue() == Integrity.UNREADABLE)
                .map(it -> ProblemMessages.damagedFile(repository, it.getKey()))
                .limit(ProblemMessages.MAX_LISTED),
            states.stream()
                .filter(it -> it.damaged() && it.absentParts() > recorded.getOrDefault(it.id(), 0L))
                .map(it -> ProblemMessages.damaged(repository, it))
                .limit(ProblemMessages.MAX_LISTED))
        .toList();
  }
}
