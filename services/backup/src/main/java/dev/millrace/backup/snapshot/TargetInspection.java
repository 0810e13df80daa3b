package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.DamageNote;
import dev.millrace.backup.format.ErasureLog;
import dev.millrace.backup.format.Integrity;
import dev.millrace.backup.format.Pack;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.PageReader;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.backup.format.Snapshots;
import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What one backup task knows about the state of a backup target: where its blobs are, which files
/// are damaged, and what each snapshot is missing. It changes nothing except the [DamageNote], the
/// file in which damage is recorded for the next task. Not thread-safe.
///
/// A snapshot lists *pages*, and each page lists the ids of *blobs* (chunks and catalog rows),
/// which are stored in *pack* files.
final class TargetInspection implements AutoCloseable {

  /// The maximum number of lost blobs that are traced to their packs and to users' files.
  private static final int TRACED_BLOBS = 50_000;

  private final Repository repository;
  private final TaskProgress progress;
  private final BlobIndex index;
  private final PackReader reader;

  /// The damage that the last task recorded, or empty if its note exists but can't be read.
  private final Optional<DamageNote> previousNote;

  /// The packs that this inspection has read in full.
  private final Set<Id128> verified = new HashSet<>();

  /// Up to `TRACED_BLOBS` blobs that a marked snapshot needs, but that the target doesn't have.
  private final Set<Id128> lostBlobs = new HashSet<>();

  private final List<Pack> missingPacks = new ArrayList<>();

  private TargetInspection(
      BlobIndex index, Optional<DamageNote> previousNote, TaskProgress progress) {
    this.repository = index.repository();
    this.progress = progress;
    this.index = index;
    this.reader = new PackReader(repository);
    this.previousNote = previousNote;
  }

  /// Loads the index, and rereads the packs that were recorded as damaged or that look damaged.
  ///
  /// @param unindexed receives the packs that aren't in any index file
  static TargetInspection begin(
      Repository repository, Path scratch, TaskProgress progress, Consumer<Pack> unindexed) {
    Optional<DamageNote> previousNote = DamageNote.find(repository);
    var inspection =
        new TargetInspection(
            BlobIndex.load(repository, scratch, progress::check, unindexed),
            previousNote,
            progress);
    try {
      // Map each damaged file to the id of its pack, whichever of the pack's copies it is. Files
      // that aren't packs are skipped.
      inspection.verify(
          Stream.concat(
                  inspection.recordedDamage().files().stream(),
                  repository.damage().keySet().stream())
              .flatMap(file -> Pack.idOf(Repository.firstCopyName(file)).stream())
              .collect(Collectors.toSet()));
      return inspection;
    } catch (RuntimeException e) {
      inspection.close();
      throw e;
    }
  }

  BlobIndex index() {
    return index;
  }

  /// Returns the damage that the last task recorded.
  DamageNote recordedDamage() {
    return previousNote.orElse(DamageNote.EMPTY);
  }

  /// Reads all bytes of these packs, unless this inspection has done so.
  void verify(Set<Id128> packs) {
    if (!hasVerified(packs)) {
      index
          .packs()
          .forEach(pack -> {
            if (packs.contains(pack.id()) && verified.add(pack.id())) {
              progress.check();
              index.verify(reader, pack);
            }
          });
    }
  }

  boolean hasVerified(Set<Id128> packs) {
    return verified.containsAll(packs);
  }

  /// Fails if the target has files that are newly unreadable, or if the damage note itself can't be
  /// read. A task calls this before it modifies the target.
  ///
  /// A file that an earlier task couldn't read either doesn't cause a failure, because one bad
  /// sector would then stop all backups. An unreadable file may still be intact, so it is never a
  /// reason to delete anything.
  ///
  /// @param dryRun whether to fail without updating the damage note
  void requireReadable(boolean dryRun) {
    if (previousNote.isEmpty()) {
      throw repository
          .target()
          .failure(
              ErrorCode.IO_ERROR,
              "its list of damaged files can't be read: check the disk or network share, and run 'millrace backup verify'");
    }
    Optional<String> unreadable =
        newDamage().stream()
            .filter(it -> repository.integrity(it) == Integrity.UNREADABLE)
            .findFirst();
    if (unreadable.isPresent()) {
      if (dryRun) {
        throw repository
            .target()
            .failure(
                ErrorCode.IO_ERROR,
                unreadable.get()
                    + " can't be read: check the disk or network share, and run 'millrace backup verify'");
      }
      // Record the file in the damage note before failing, so that it doesn't stop the next task.
      var _ = write(recordedDamage().snapshots());
      throw repository.unreadable(unreadable.get());
    }
  }

  /// Returns the damaged files that the last task didn't record.
  List<String> newDamage() {
    Set<String> known = Set.copyOf(recordedDamage().files());
    return repository.damage().keySet().stream().filter(it -> !known.contains(it)).toList();
  }

  /// Returns the names of the target's metadata files, each of which has a second copy: the marker
  /// that identifies the target, the log of erased files, and the snapshot files. The damage note
  /// is excluded.
  static List<String> documents(List<String> snapshots) {
    return Stream.concat(
            Stream.of(BackupTarget.MARKER, ErasureLog.FILE),
            snapshots.stream().map(Snapshots::file))
        .toList();
  }

  /// Marks the blobs of these snapshots as needed, and clears the marks of all other blobs. Returns
  /// each snapshot's state, including how many of its parts are missing, in the order of `ids`.
  List<SnapshotState> markNeeded(List<String> ids) {
    index.clearMarks();
    lostBlobs.clear();
    var pages = new PageReader(index);
    Map<String, Integer> absentOfPage = new HashMap<>();
    Set<String> lostPages = new HashSet<>();
    List<SnapshotState> states = new ArrayList<>();
    for (String id : ids.reversed()) {
      Optional<Snapshot> snapshot = repository.snapshots().find(id);
      // `chunks()` gives the pages that list chunks. The snapshot's other pages list catalog rows.
      Set<String> chunkPages = Set.copyOf(snapshot.map(Snapshot::chunks).orElse(List.of()));
      // A snapshot whose own file can't be read counts as missing one part.
      long absent = snapshot.isPresent() ? 0 : 1;
      boolean allPagesRead = snapshot.isPresent();
      for (String page : snapshot.map(Snapshot::pages).orElse(List.of())) {
        progress.check();
        // Snapshots share pages. `markNeeded` returns false if the page is already marked, and the
        // earlier findings in `absentOfPage` and `lostPages` are then reused. Its argument
        // `catalog` is true for a page or a catalog row, and false for a chunk.
        if (index.markNeeded(Id128.parse(page), /* catalog= */ true)) {
          Optional<List<Id128>> blobs = pages.ids(page);
          blobs.ifPresentOrElse(
              all -> all.forEach(blob -> index.markNeeded(blob, !chunkPages.contains(page))),
              () -> lostPages.add(page));
          // A page that can't be read counts as one missing part, because its blobs are unknown.
          List<Id128> lost =
              blobs
                  .map(all -> all.stream().filter(blob -> !index.has(blob)).toList())
                  .orElse(List.of(Id128.parse(page)));
          if (!lost.isEmpty()) {
            absentOfPage.put(page, lost.size());
            lost.stream().limit(TRACED_BLOBS - lostBlobs.size()).forEach(lostBlobs::add);
          }
        }
        absent += absentOfPage.getOrDefault(page, 0);
        allPagesRead &= !lostPages.contains(page);
      }
      states.add(
          new SnapshotState(
              id,
              snapshot.map(it -> it.summary(repository.target().address())),
              absent,
              allPagesRead));
    }
    findMissingPacks();
    return states.reversed();
  }

  private void findMissingPacks() {
    missingPacks.clear();
    if (!lostBlobs.isEmpty()) {
      index
          .packs()
          .forEachMissing(pack -> {
            if (pack.blobs().stream().map(Pack.Blob::id).anyMatch(lostBlobs::contains)) {
              missingPacks.add(pack);
              repository.recordDamage(Pack.file(pack.id()), Integrity.LOST);
            }
          });
    }
  }

  /// Returns the missing packs that contained a blob that a marked snapshot lacks.
  List<Pack> missingPacks() {
    return List.copyOf(missingPacks);
  }

  /// Writes the damage note for the next task and for listings. Returns an error message if that
  /// fails.
  Optional<String> writeDamageNote(List<SnapshotState> states) {
    return write(
        states.stream()
            .filter(SnapshotState::damaged)
            .collect(Collectors.toMap(SnapshotState::id, SnapshotState::absentParts)));
  }

  /// Writes the damage note if it has changed, and returns an error message if that fails.
  ///
  /// @param snapshots the number of missing parts in each damaged snapshot, by its id
  private Optional<String> write(Map<String, Long> snapshots) {
    var next = new DamageNote(List.copyOf(repository.damage().keySet()), snapshots);
    try {
      if (!previousNote.equals(Optional.of(next))) {
        next.write(repository);
      }
      return Optional.empty();
    } catch (MillraceException e) {
      return Optional.of("the damage could not be recorded for the next run: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    index.close();
  }
}
