package dev.millrace.backup.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Id128;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Maps each blob (an encrypted chunk or catalog row) in a backup to its locations in *packs*, the
/// files that hold many blobs each. The index is rebuilt from the backup target for each task.
/// Rebuilding detects missing packs, and finds the packs of an interrupted run.
///
/// Each stored copy of a blob is called a *place*. A blob has several places if it was backed up
/// twice, or if a prune (the removal of unneeded data) was interrupted while it was moving blobs to
/// new packs. The places are kept off the heap in an `IdTable`, where each is identified by a
/// *slot* number: `places.find` gives a blob's first slot, and `places.next` its other slots. The
/// heap holds only three bits for each place. Packs are numbered separately, by the `PackList`, and
/// a pack's number is called `packSlot`.
///
/// Several threads may read and verify concurrently, but everything else must be done by one
/// thread.
public final class BlobIndex implements AutoCloseable {

  // The fields of a place in the `IdTable`. `PACK` holds the pack's number.
  private static final int PACK = 0;
  private static final int OFFSET = 1;
  private static final int ENCRYPTED_BYTES = 2;

  /// A subset of the blobs of one pack, ordered by offset.
  ///
  /// @param fileBytes the size of the whole pack file
  public record Selection(Id128 pack, int fileBytes, List<Pack.Blob> blobs) {
    public long encryptedBytes() {
      return blobs.stream().mapToLong(Pack.Blob::encryptedBytes).sum();
    }
  }

  private final Repository repository;
  private final PackList packs;
  private final IdTable places;

  // The marks set by `markNeeded`. Both are indexed by the slot of a blob's first place.
  private final BitSet needed = new BitSet();
  private final BitSet catalogBlobs = new BitSet();

  /// The places from which a blob couldn't be read.
  @GuardedBy("this")
  private final BitSet failed = new BitSet();

  /// The packs that contain a failed place.
  @GuardedBy("this")
  private final BitSet failedPacks = new BitSet();

  private final Supplier<BlobIndex> reload;

  /// A newer index, loaded when a pack turned out to have been deleted by another process's prune.
  @GuardedBy("this")
  private @Nullable BlobIndex successor;

  private BlobIndex(Repository repository, PackList packs, Path scratch, Runnable heartbeat) {
    this.reload = () -> load(repository, scratch, heartbeat);
    this.repository = repository;
    this.packs = packs;
    this.places = new IdTable(scratch, packs.expectedBlobs());
  }

  /// Lists the packs, and reads the index files.
  ///
  /// @param scratch a folder for temporary files
  /// @param heartbeat called for each pack, and may throw to stop the work
  /// @param unindexed receives the packs that aren't in any index file
  public static BlobIndex load(
      Repository repository, Path scratch, Runnable heartbeat, Consumer<Pack> unindexed) {
    var packs = new PackList(repository, scratch, heartbeat);
    // What to close after a failure: the pack list, until the index exists and owns that list.
    Runnable close = packs::close;
    try {
      packs.list();
      var index = new BlobIndex(repository, packs, scratch, heartbeat);
      close = index::close;
      packs.visit(index::add, unindexed.andThen(index::add));
      return index;
    } catch (RuntimeException e) {
      close.run();
      throw e;
    }
  }

  /// Loads the index for a task that adds no index file.
  public static BlobIndex load(Repository repository, Path scratch, Runnable heartbeat) {
    return load(repository, scratch, heartbeat, _ -> {});
  }

  private void add(Pack pack) {
    // This reports the pack as damaged if its file has the wrong size, and returns its number.
    int packSlot = packs.checkSize(pack);
    for (Pack.Blob blob : pack.blobs()) {
      int slot = places.add(blob.id());
      places.set(slot, PACK, packSlot);
      places.set(slot, OFFSET, blob.offset());
      places.set(slot, ENCRYPTED_BYTES, blob.encryptedBytes());
    }
  }

  public Repository repository() {
    return repository;
  }

  public PackList packs() {
    return packs;
  }

  /// Whether a blob has a place that is not known to fail.
  public synchronized boolean has(Id128 blob) {
    int slot = places.find(blob);
    while (slot != IdTable.ABSENT && failed.get(slot)) {
      slot = places.next(slot);
    }
    return slot != IdTable.ABSENT;
  }

  /// Returns whether a blob is in a pack that has had no failed reads.
  public synchronized boolean hasInUndamagedPack(Id128 blob) {
    int slot = places.find(blob);
    while (slot != IdTable.ABSENT && failedPacks.get(places.get(slot, PACK))) {
      slot = places.next(slot);
    }
    return slot != IdTable.ABSENT;
  }

  /// Returns the encrypted size of a blob, or 0 if it doesn't exist.
  public int encryptedBytes(Id128 blob) {
    int slot = places.find(blob);
    return slot == IdTable.ABSENT ? 0 : places.get(slot, ENCRYPTED_BYTES);
  }

  /// Groups blobs by pack, omitting those that don't exist.
  public List<Selection> locate(List<Id128> ids) {
    int[] slots =
        ids.stream().mapToInt(places::find).filter(slot -> slot != IdTable.ABSENT).toArray();
    if (slots.length < ids.size()) {
      repository.recordMissingBlob();
    }
    return select(IntStream.of(slots));
  }

  /// Groups places by pack.
  private List<Selection> select(IntStream slots) {
    Map<Integer, Selection> byPack = new LinkedHashMap<>();
    slots.forEachOrdered(slot ->
        byPack
            .computeIfAbsent(
                places.get(slot, PACK),
                pack -> new Selection(packs.id(pack), packs.fileBytes(pack), new ArrayList<>()))
            .blobs()
            .add(
                new Pack.Blob(
                    places.id(slot), places.get(slot, OFFSET), places.get(slot, ENCRYPTED_BYTES))));
    byPack.values().forEach(it -> it.blobs().sort(Comparator.comparingInt(Pack.Blob::offset)));
    return List.copyOf(byPack.values());
  }

  private IntStream placesOf(Id128 blob) {
    return IntStream.iterate(places.find(blob), slot -> slot != IdTable.ABSENT, places::next);
  }

  /// Reads blobs, falling back to their other places if necessary. Returns the number that couldn't
  /// be read.
  public int read(PackReader reader, Selection selection, PackReader.Sink sink) {
    List<Pack.Blob> bad = reader.read(selection, sink);
    markFailed(selection.pack(), bad);
    Set<Id128> unread = bad.stream().map(Pack.Blob::id).collect(Collectors.toSet());
    // Try the other packs that hold the unread blobs, skipping each blob once it has been read.
    for (Selection other : select(unread.stream().flatMapToInt(this::placesOf))) {
      other.blobs().removeIf(blob -> !unread.contains(blob.id()));
      if (!other.pack().equals(selection.pack()) && !packs.isDeleted(other.pack())) {
        markFailed(
            other.pack(),
            reader.read(
                other,
                (id, blob, length) -> {
                  unread.remove(id);
                  sink.accept(id, blob, length);
                }));
      }
    }
    String file = Pack.file(selection.pack());
    if (unread.isEmpty()
        || repository.integrity(file) == Integrity.UNREADABLE
        || repository.has(file)) {
      return unread.size();
    }
    // A prune deletes a pack only after it has copied the needed blobs to a new one.
    BlobIndex newer = successor();
    int lost = unread.size();
    for (Selection moved : newer.locate(List.copyOf(unread))) {
      if (!moved.pack().equals(selection.pack())) {
        lost -= moved.blobs().size() - newer.read(reader, moved, sink);
      }
    }
    if (lost == 0) {
      repository.forgetDamage(file);
    }
    return lost;
  }

  private synchronized BlobIndex successor() {
    if (successor == null) {
      successor = reload.get();
    }
    return successor;
  }

  /// Reads and authenticates every byte of a pack.
  public void verify(PackReader reader, Pack pack) {
    markFailed(pack.id(), reader.verify(pack, packs.isStoredTwice(pack.id())));
  }

  private synchronized void markFailed(Id128 pack, List<Pack.Blob> blobs) {
    if (blobs.isEmpty()) {
      return;
    }
    int packSlot = packs.slot(pack);
    failedPacks.set(packSlot);
    for (Pack.Blob blob : blobs) {
      for (int slot = places.find(blob.id()); slot != IdTable.ABSENT; slot = places.next(slot)) {
        if (places.get(slot, PACK) == packSlot) {
          failed.set(slot);
        }
      }
    }
  }

  /// Marks a blob as needed by a snapshot, so that it is kept. Returns false only if it was already
  /// marked. A blob that doesn't exist can't be marked, so the result for it is always true.
  ///
  /// @param catalog whether the blob is a catalog row or a page (a list of blob ids), as opposed to
  ///   a chunk
  public boolean markNeeded(Id128 blob, boolean catalog) {
    int slot = places.find(blob);
    if (slot == IdTable.ABSENT) {
      return true;
    }
    boolean first = !needed.get(slot);
    needed.set(slot);
    catalogBlobs.set(slot, catalog);
    return first;
  }

  public void clearMarks() {
    needed.clear();
  }

  /// Whether a blob was marked as a row or a page.
  public boolean isCatalogBlob(Id128 blob) {
    int slot = places.find(blob);
    return slot != IdTable.ABSENT && catalogBlobs.get(slot);
  }

  /// Returns the other packs that also contain one of this pack's needed blobs.
  public Set<Id128> packsSharingWith(Pack pack) {
    Set<Id128> others = new HashSet<>();
    for (Pack.Blob blob : pack.blobs()) {
      int first = places.find(blob.id());
      if (first != IdTable.ABSENT && needed.get(first) && places.next(first) != IdTable.ABSENT) {
        placesOf(blob.id()).forEach(slot -> others.add(packs.id(places.get(slot, PACK))));
      }
    }
    others.remove(pack.id());
    return others;
  }

  /// Returns the needed blobs for which a pack must be kept.
  ///
  /// If a blob is stored in several packs, only one of them has to keep it: the best-ranked pack
  /// from which reading the blob hasn't failed. If reading has failed from all of them, they all
  /// keep it. A blob that this index doesn't know also counts as needed.
  public synchronized Selection neededBlobsIn(Pack pack) {
    int packSlot = packs.slot(pack.id());
    return new Selection(
        pack.id(),
        pack.fileBytes(),
        pack.blobs().stream()
            .filter(blob -> {
              int first = places.find(blob.id());
              return first == IdTable.ABSENT
                  || (needed.get(first) && isKeeperPack(first, packSlot));
            })
            .toList());
  }

  /// Whether a pack must keep a blob, by the rule in [#neededBlobsIn].
  ///
  /// @param first the slot of the blob's first place
  private synchronized boolean isKeeperPack(int first, int packSlot) {
    int best = IdTable.ABSENT;
    for (int slot = first; slot != IdTable.ABSENT; slot = places.next(slot)) {
      int pack = places.get(slot, PACK);
      if (!failed.get(slot) && (best == IdTable.ABSENT || rank(pack) < rank(best))) {
        best = pack;
      }
    }
    return best == IdTable.ABSENT || best == packSlot;
  }

  /// Ranks the packs that could keep a blob. A lower rank is better. Adding 2^32 puts the packs
  /// without a second copy after all those that have one, and the slot number breaks ties. The
  /// order must not change while packs are being deleted.
  private long rank(int packSlot) {
    return packSlot + (packs.isStoredTwice(packs.id(packSlot)) ? 0 : 1L << Integer.SIZE);
  }

  @Override
  public synchronized void close() {
    try (packs;
        var _ = successor) {
      places.close();
    }
  }
}
