package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Where each blob of a repository lies. It is built from the target for each task, so a pack that
/// has gone is noticed, and the packs of an interrupted run are found. The heap holds only a bit
/// for each blob. Several threads may look blobs up.
public final class BlobIndex implements AutoCloseable {

  private static final Pattern INDEX_FILE = Pattern.compile(IndexWriter.FOLDER + "/[0-9a-f]{32}");

  // The field of a pack, and those of a blob.
  private static final int FILE_BYTES = 0;
  private static final int PACK = 0;
  private static final int OFFSET = 1;
  private static final int SEALED_BYTES = 2;

  /// Some blobs of one pack, in their order.
  public record Selection(Id128 pack, int fileBytes, List<Pack.Blob> blobs) {
    public long sealedBytes() {
      return blobs.stream().mapToLong(Pack.Blob::sealedBytes).sum();
    }
  }

  private final Repository repository;
  private final Runnable heartbeat;
  private final Map<String, Long> indexFiles = new TreeMap<>();
  private final IdTable packs;
  private final IdTable blobs;
  private final BitSet needed = new BitSet();

  private BlobIndex(Repository repository, Path scratch, Runnable heartbeat) {
    this.repository = repository;
    this.heartbeat = heartbeat;
    repository
        .target()
        .list(
            IndexWriter.FOLDER,
            (file, size) -> {
              if (INDEX_FILE.matcher(file).matches()) {
                indexFiles.put(file, Math.min(size, Repository.MOST_FILE_BYTES));
              }
            });
    this.blobs =
        new IdTable(
            scratch, indexFiles.values().stream().mapToLong(size -> size / Pack.ENTRY_BYTES).sum());
    this.packs = new IdTable(scratch, 0);
  }

  /// Lists the packs, and reads the index files.
  ///
  /// @param scratch a folder for temporary files
  /// @param heartbeat runs for each pack, and may throw to end the work
  /// @param unindexed gets the packs that no index file has
  public static BlobIndex load(
      Repository repository, Path scratch, Runnable heartbeat, Consumer<Pack> unindexed) {
    var index = new BlobIndex(repository, scratch, heartbeat);
    try {
      repository
          .target()
          .list(
              Pack.FOLDER, (file, size) -> Pack.idOf(file).ifPresent(id -> index.listed(id, size)));
      index.visit(index::add, unindexed.andThen(index::add));
      return index;
    } catch (RuntimeException e) {
      index.close();
      throw e;
    }
  }

  /// The same for a task that adds no index file.
  public static BlobIndex load(Repository repository, Path scratch, Runnable heartbeat) {
    return load(repository, scratch, heartbeat, _ -> {});
  }

  private void listed(Id128 pack, long size) {
    heartbeat.run();
    int slot = packs.add(pack);
    if (slot != IdTable.ABSENT) {
      packs.set(slot, FILE_BYTES, (int) Math.min(size, Repository.MOST_FILE_BYTES));
    }
  }

  private void add(Pack pack) {
    int packSlot = packs.find(pack.id());
    if (packs.get(packSlot, FILE_BYTES) != pack.fileBytes()) {
      repository.found(Pack.file(pack.id()), Integrity.LOST);
      packs.set(packSlot, FILE_BYTES, pack.fileBytes());
    }
    for (Pack.Blob blob : pack.blobs()) {
      int slot = blobs.add(blob.id());
      if (slot != IdTable.ABSENT) {
        blobs.set(slot, PACK, packSlot);
        blobs.set(slot, OFFSET, blob.offset());
        blobs.set(slot, SEALED_BYTES, blob.sealedBytes());
      }
    }
  }

  /// Gives the table of each pack once. It reads the index files again.
  public void forEachPack(Consumer<Pack> action) {
    visit(action, action);
  }

  private void visit(Consumer<Pack> indexed, Consumer<Pack> unindexed) {
    BitSet seen = new BitSet();
    forEachIndexed(pack -> {
      int slot = packs.find(pack.id());
      if (slot != IdTable.ABSENT && !seen.get(slot)) {
        seen.set(slot);
        indexed.accept(pack);
      }
    });
    var reader = new PackReader(repository);
    packs
        .slots()
        .filter(slot -> !seen.get(slot))
        .forEach(slot -> {
          heartbeat.run();
          reader.table(packs.id(slot), packs.get(slot, FILE_BYTES)).ifPresent(unindexed);
        });
  }

  private void forEachIndexed(Consumer<Pack> action) {
    indexFiles.forEach((file, size) -> {
      ByteBuffer tables = ByteBuffer.wrap(repository.read(file, size).orElse(new byte[0]));
      while (tables.hasRemaining()) {
        heartbeat.run();
        action.accept(Pack.decode(tables));
      }
    });
  }

  /// Reports the packs that have gone with one of these blobs as damage of the repository.
  public void reportMissingPacks(Set<Id128> lostBlobs) {
    forEachIndexed(pack -> {
      if (packs.find(pack.id()) == IdTable.ABSENT
          && pack.blobs().stream().map(Pack.Blob::id).anyMatch(lostBlobs::contains)) {
        repository.found(Pack.file(pack.id()), Integrity.LOST);
      }
    });
  }

  public Repository repository() {
    return repository;
  }

  public Set<String> indexFiles() {
    return Set.copyOf(indexFiles.keySet());
  }

  /// The size of all packs.
  public long packBytes() {
    return packs.slots().mapToLong(slot -> packs.get(slot, FILE_BYTES)).sum();
  }

  public boolean has(Id128 blob) {
    return blobs.find(blob) != IdTable.ABSENT;
  }

  /// The size of a blob; 0 when it is not there.
  public int sealedBytes(Id128 blob) {
    int slot = blobs.find(blob);
    return slot == IdTable.ABSENT ? 0 : blobs.get(slot, SEALED_BYTES);
  }

  /// Groups blobs by their packs. Those that are not there are left out.
  public List<Selection> locate(List<Id128> ids) {
    Map<Integer, Selection> byPack = new LinkedHashMap<>();
    for (Id128 id : ids) {
      int slot = blobs.find(id);
      if (slot != IdTable.ABSENT) {
        byPack
            .computeIfAbsent(
                blobs.get(slot, PACK),
                pack ->
                    new Selection(packs.id(pack), packs.get(pack, FILE_BYTES), new ArrayList<>()))
            .blobs()
            .add(new Pack.Blob(id, blobs.get(slot, OFFSET), blobs.get(slot, SEALED_BYTES)));
      }
    }
    byPack.values().forEach(it -> it.blobs().sort(Comparator.comparingInt(Pack.Blob::offset)));
    return List.copyOf(byPack.values());
  }

  /// Marks a blob as needed, if it is there. Returns false when it was marked before.
  public boolean markNeeded(Id128 blob) {
    int slot = blobs.find(blob);
    if (slot == IdTable.ABSENT) {
      return true;
    }
    boolean first = !needed.get(slot);
    needed.set(slot);
    return first;
  }

  /// The marked blobs of a pack. A blob that two packs have counts for one of them.
  public Selection neededOf(Pack pack) {
    int packSlot = packs.find(pack.id());
    return new Selection(
        pack.id(),
        pack.fileBytes(),
        pack.blobs().stream()
            .filter(blob -> {
              int slot = blobs.find(blob.id());
              return slot == IdTable.ABSENT
                  || (needed.get(slot) && blobs.get(slot, PACK) == packSlot);
            })
            .toList());
  }

  @Override
  public void close() {
    try (packs) {
      blobs.close();
    }
  }
}
