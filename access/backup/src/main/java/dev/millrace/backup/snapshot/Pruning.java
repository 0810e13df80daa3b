package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.IndexWriter;
import dev.millrace.backup.format.Pack;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.PackWriter;
import dev.millrace.backup.format.PageReader;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshot;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Deletes snapshots, and then the blobs that no other one needs. It deletes before it writes, so
/// it works on a full target. A pack goes only after its needed blobs are durable in another one.
public final class Pruning {

  /// A pack is rewritten when less than this share of it is needed.
  private static final double LEAST_NEEDED = 0.8;

  /// So many small packs are merged. Each run leaves a few.
  private static final int MANY_SMALL_PACKS = 32;

  private static final int SMALL_BYTES = PackWriter.PACK_BYTES / 8;

  /// The most extra space that rewriting takes at a time.
  private static final long GROUP_BYTES = 8L * PackWriter.PACK_BYTES;

  private final Repository repository;
  private final TaskProgress progress;
  private final IndexWriter newIndex;
  private final PackReader reader;
  private final PackWriter writer;
  private final List<BlobIndex.Selection> moved = new ArrayList<>();
  private long deletedBytes;
  private int smallPacks;

  public Pruning(Repository repository, TaskProgress progress) {
    this.repository = repository;
    this.progress = progress;
    this.newIndex = new IndexWriter(repository);
    this.reader = new PackReader(repository);
    this.writer = new PackWriter(repository, newIndex);
  }

  /// Keeps only these snapshots, and returns by how many bytes the packs have shrunk.
  ///
  /// @param all the ids from which they were chosen
  /// @param thorough whether no byte of the others may stay, whatever must be rewritten for that
  /// @throws MillraceException CORRUPT_DATA when what the kept snapshots need is not known, or the
  ///   newest one has lost a part. Nothing is deleted then
  public long keepOnly(List<String> all, Set<String> kept, boolean thorough, Path scratch) {

    try (BlobIndex index = BlobIndex.load(repository, scratch, progress::check)) {
      // A share that was away for a moment has listed nothing.
      if (!repository.snapshots().ids().equals(all)) {
        throw repository
            .target()
            .failure(ErrorCode.UNAVAILABLE, "its snapshots have changed meanwhile: prune again");
      }
      all.reversed().stream()
          .filter(kept::contains)
          .forEach(id -> mark(repository.snapshots().require(id), index, id.equals(all.getLast())));
      for (String id : all) {
        if (!kept.contains(id)) {
          progress.requireSoleWriter();
          repository.snapshots().delete(id);
        }
      }
      repository.target().discardPartial();
      index.forEachPack(pack -> deleteIfUnneeded(index.neededOf(pack)));
      index.forEachPack(pack -> keepOrMove(pack, index.neededOf(pack), thorough));
      deleteMoved();
      newIndex.flush();
      index.indexFiles().forEach(this::delete);
    }
    return Math.max(0, deletedBytes - repository.writtenBytes());
  }

  private void mark(Snapshot snapshot, BlobIndex index, boolean newest) {
    var pages = new PageReader(index);
    for (String page : snapshot.pages()) {
      progress.check();
      if (index.markNeeded(Id128.parse(page))) {
        pages
            .ids(page)
            .filter(ids ->
                !newest
                    || snapshot.totals().missingChunks() > 0
                    || ids.stream().allMatch(index::has))
            .orElseThrow(() ->
                repository
                    .target()
                    .failure(
                        ErrorCode.CORRUPT_DATA,
                        "snapshot "
                            + snapshot.id()
                            + " is damaged, so nothing was pruned: run 'millrace backup verify' and 'millrace backup run', or move its file out of the folder 'snapshots'"))
            .forEach(index::markNeeded);
      }
    }
  }

  private void deleteIfUnneeded(BlobIndex.Selection needed) {
    if (needed.blobs().isEmpty()) {
      deletePack(needed);
    } else if (needed.fileBytes() < SMALL_BYTES) {
      smallPacks++;
    }
  }

  private void keepOrMove(Pack pack, BlobIndex.Selection needed, boolean thorough) {
    if (needed.blobs().isEmpty()) {
      return;
    }
    boolean wasteful =
        needed.blobs().size() < pack.blobs().size()
            && (thorough || needed.sealedBytes() < LEAST_NEEDED * pack.fileBytes());
    if (!wasteful && (smallPacks < MANY_SMALL_PACKS || pack.fileBytes() >= SMALL_BYTES)) {
      newIndex.add(pack);
      return;
    }
    if (reader.read(needed, writer::add) > 0) {
      repository.noteDamage();
      throw repository
          .target()
          .failure(
              ErrorCode.CORRUPT_DATA,
              Pack.file(pack.id()) + " is damaged: run 'millrace backup run', and prune again");
    }
    moved.add(needed);
    if (moved.size() >= MANY_SMALL_PACKS
        || moved.stream().mapToLong(BlobIndex.Selection::fileBytes).sum() >= GROUP_BYTES) {
      deleteMoved();
    }
  }

  private void deleteMoved() {
    writer.flush();
    moved.forEach(this::deletePack);
    moved.clear();
  }

  private void deletePack(BlobIndex.Selection pack) {
    delete(Pack.file(pack.pack()));
    deletedBytes += pack.fileBytes();
    progress.at(deletedBytes, 0);
  }

  private void delete(String file) {
    progress.requireSoleWriter();
    repository.delete(file);
  }
}
