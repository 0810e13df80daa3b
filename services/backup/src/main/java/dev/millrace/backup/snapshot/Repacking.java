package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.IndexWriter;
import dev.millrace.backup.format.Pack;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.PackWriter;
import dev.millrace.backup.format.Repository;
import dev.millrace.base.Id128;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Deletes a backup's pack files, after copying any blobs (chunks and catalog rows) that are still
/// needed into new packs. No other code deletes packs. A blob is needed if it belongs to a snapshot
/// that was passed to `TargetInspection.markNeeded`.
///
/// A pack is deleted only when every needed blob in it has been read from another pack, or is
/// durable in a new one. Packs with no needed blobs are deleted before anything is written, so this
/// works even if the target (the backup's storage location) is full.
final class Repacking {

  /// Limits the extra space that repacking takes: the old packs whose blobs have been copied are
  /// deleted as soon as they add up to this size.
  private static final long GROUP_BYTES = 8L * PackWriter.PACK_BYTES;

  private final TargetInspection inspection;
  private final BlobIndex index;
  private final Repository repository;
  private final TaskProgress progress;
  private final PackReader reader;

  // Chunks and catalog rows go into separate packs, so each has its own writer.
  private final PackWriter chunks;
  private final PackWriter catalog;

  /// The packs whose needed blobs have been copied. They are deleted once the copies are flushed.
  private final List<Pack> moved = new ArrayList<>();

  private long deletedBytes;

  /// Prepares to repack the target that `inspection` has examined.
  ///
  /// @param newIndex receives the new packs
  Repacking(TargetInspection inspection, IndexWriter newIndex, TaskProgress progress) {
    this.inspection = inspection;
    this.index = inspection.index();
    this.repository = index.repository();
    this.progress = progress;
    this.reader = new PackReader(repository);
    this.chunks = PackWriter.ofChunks(repository, newIndex);
    this.catalog = PackWriter.ofCatalog(repository, newIndex);
  }

  /// Plans what to do with the chosen packs, without changing anything. Packs whose table of
  /// contents is lost are left to [#deletePacksWithoutTable].
  ///
  /// @param chosen selects, by id, the packs that may be deleted or rewritten
  /// @param thorough whether to remove all unneeded data, however much must be rewritten
  PackPlan plan(Predicate<Id128> chosen, boolean thorough) {
    Predicate<Id128> which =
        chosen.and(Predicate.not(Set.copyOf(index.packs().packsWithoutTable())::contains));
    // A blob may be stored in several packs. One copy may be dropped only after the copy that stays
    // has been read, so verify the packs that share blobs with the chosen ones.
    Set<Id128> sharing = new HashSet<>();
    index
        .packs()
        .forEach(pack -> {
          if (which.test(pack.id())) {
            sharing.addAll(index.packsSharingWith(pack));
          }
        });
    inspection.verify(sharing);
    List<PackPlan.Use> uses = new ArrayList<>();
    index
        .packs()
        .forEach(pack -> {
          if (which.test(pack.id())) {
            uses.add(use(pack));
          }
        });
    return PackPlan.of(uses, thorough);
  }

  /// Describes a pack for the plan. The pack is *pinned* (must be kept) if one of its needed blobs
  /// can't be read anywhere, or if it shares blobs with a pack that hasn't been verified.
  private PackPlan.Use use(Pack pack) {
    BlobIndex.Selection needed = index.neededBlobsIn(pack);
    return new PackPlan.Use(
        pack.id(),
        /* copies= */ index.packs().isStoredTwice(pack.id()) ? 2 : 1,
        /* neededBytes= */ needed.encryptedBytes(),
        /* unneededBytes= */ pack.blobs().stream().mapToLong(Pack.Blob::encryptedBytes).sum()
            - needed.encryptedBytes(),
        /* damaged= */ !repository.integrity(Pack.file(pack.id())).contentAvailable(),
        /* pinned= */ !needed.blobs().stream().map(Pack.Blob::id).allMatch(index::has)
            || !inspection.hasVerified(index.packsSharingWith(pack)));
  }

  /// Executes a plan. A pack that should be repacked is kept if one of its needed blobs can't be
  /// read.
  ///
  /// @param staying receives each existing pack that is kept
  void run(PackPlan plan, Consumer<Pack> staying) {
    plan.delete().forEach(this::delete);
    index
        .packs()
        .forEach(pack -> {
          // Move each pack that the plan repacks. A pack stays if it is neither deleted nor moved.
          if (!plan.delete().contains(pack.id())
              && !(plan.repack().contains(pack.id()) && move(pack))) {
            staying.accept(pack);
          }
        });
    deleteMoved();
  }

  /// Copies a pack's needed blobs into new packs, and queues the pack for deletion. Returns false,
  /// and keeps the pack, if any of those blobs can't be read.
  private boolean move(Pack pack) {
    PackReader.Sink sink =
        (id, blob, length) -> (index.isCatalogBlob(id) ? catalog : chunks).add(id, blob, length);
    // `read` returns the number of blobs that couldn't be read.
    if (index.read(reader, index.neededBlobsIn(pack), sink) > 0) {
      return false;
    }
    moved.add(pack);
    if (moved.size() >= PackPlan.MANY_SMALL_PACKS
        || moved.stream().mapToLong(Pack::fileBytes).sum() >= GROUP_BYTES) {
      deleteMoved();
    }
    return true;
  }

  private void deleteMoved() {
    chunks.flush();
    catalog.flush();
    moved.forEach(pack -> delete(pack.id()));
    moved.clear();
  }

  /// Deletes the packs whose table of contents is lost, provided that the marked snapshots are
  /// complete without them.
  ///
  /// @param marked the snapshots whose blobs are needed
  /// @param which selects, by id, the packs that may be deleted
  /// @return true if the backup has no pack without a table of contents left
  boolean deletePacksWithoutTable(List<SnapshotState> marked, Predicate<Id128> which) {
    if (marked.stream().allMatch(it -> it.absentParts() == 0)) {
      index.packs().packsWithoutTable().stream().filter(which).forEach(this::delete);
    }
    return index.packs().packsWithoutTable().isEmpty();
  }

  private void delete(Id128 pack) {
    progress.requireSoleWriter();
    deletedBytes += index.packs().delete(pack);
    // A total of 0 means that it is unknown.
    progress.report(deletedBytes, /* totalBytes= */ 0);
  }

  long deletedBytes() {
    return deletedBytes;
  }
}
