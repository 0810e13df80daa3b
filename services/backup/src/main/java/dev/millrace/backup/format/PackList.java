package dev.millrace.backup.format;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.Id128;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The [Pack]s (data files) and index files that exist at a backup target, according to its
/// directory listings. A pack holds *blobs* (chunks of file contents, or catalog data) and may have
/// a second copy. An index file collects the tables of contents of several packs. Several threads
/// may read this list.
///
/// A pack's *slot* is its position in the `IdTable` that holds this list.
public final class PackList implements AutoCloseable {

  private static final Pattern INDEX_FILE = Pattern.compile(IndexWriter.FOLDER + "/[0-9a-f]{32}");

  // The fields stored for each pack in the table. The first two hold the size of each copy plus
  // one, so a value of 0 means that the copy doesn't exist.
  private static final int FIRST_COPY_FIELD = 0;
  private static final int SECOND_COPY_FIELD = 1;

  /// The pack's size according to its table of contents, or 0 while that is unknown.
  private static final int EXPECTED_SIZE_FIELD = 2;

  private final Repository repository;

  /// A callback that is run regularly during long operations.
  private final Runnable heartbeat;

  /// The size of each index file, keyed by its name.
  private final Map<String, Long> indexFiles = new TreeMap<>();

  /// Maps each pack's id to the three fields above.
  private final IdTable packs;

  /// The slots of the packs that `delete` has removed. They remain in `packs`.
  private final BitSet deleted = new BitSet();

  PackList(Repository repository, Path scratch, Runnable heartbeat) {
    this.repository = repository;
    this.heartbeat = heartbeat;
    this.packs = new IdTable(scratch, /* expected= */ 0);
  }

  /// Fills this list by listing the target's index files, packs and second copies.
  void list() {
    BackupTarget target = repository.target();
    target.list(
        IndexWriter.FOLDER,
        (file, size) -> {
          if (INDEX_FILE.matcher(file).matches()) {
            indexFiles.put(file, Math.min(size, Repository.MAX_FILE_BYTES));
          }
        });
    target.list(Pack.FOLDER, (file, size) -> recordListedFile(file, size, FIRST_COPY_FIELD));
    target.list(
        Repository.secondCopyName(Pack.FOLDER),
        (file, size) -> recordListedFile(file, size, SECOND_COPY_FIELD));
  }

  /// Stores the size of one copy of a pack. A file whose name isn't that of a pack is ignored.
  ///
  /// @param copy `FIRST_COPY_FIELD` or `SECOND_COPY_FIELD`
  private void recordListedFile(String file, long size, int copy) {
    heartbeat.run();
    Pack.idOf(Repository.firstCopyName(file))
        .ifPresent(pack -> {
          int slot = packs.find(pack);
          packs.set(
              slot == IdTable.ABSENT ? packs.add(pack) : slot,
              copy,
              1 + (int) Math.min(size, Repository.MAX_FILE_BYTES));
        });
  }

  /// Records a pack's correct size, and reports any copy with a different size as damaged. Returns
  /// the pack's slot.
  int checkSize(Pack pack) {
    int slot = packs.find(pack.id());
    packs.set(slot, EXPECTED_SIZE_FIELD, pack.fileBytes());
    boolean firstHasRightSize = packs.get(slot, FIRST_COPY_FIELD) - 1 == pack.fileBytes();
    boolean secondHasRightSize = packs.get(slot, SECOND_COPY_FIELD) - 1 == pack.fileBytes();
    // A copy with the wrong size can be repaired if the other copy has the right size.
    Integrity outcome =
        firstHasRightSize || secondHasRightSize ? Integrity.CORRECTED : Integrity.LOST;
    if (!firstHasRightSize) {
      repository.recordDamage(Pack.file(pack.id()), outcome);
    }
    if (!secondHasRightSize && isStoredTwice(pack.id())) {
      repository.recordDamage(Repository.secondCopyName(Pack.file(pack.id())), outcome);
    }
    return slot;
  }

  /// Calls `action` once with each pack's table of contents. This reads the index files again.
  public void forEach(Consumer<Pack> action) {
    visit(action, action);
  }

  /// Passes each pack's table of contents to one of two consumers.
  ///
  /// @param indexed receives the packs that are listed in an index file
  /// @param unindexed receives the packs that aren't in any index file. Their tables are read from
  ///   the packs themselves, and a pack whose table is unreadable is skipped
  void visit(Consumer<Pack> indexed, Consumer<Pack> unindexed) {
    // Deleted packs start out as seen, so that they are skipped.
    var seen = (BitSet) deleted.clone();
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
          reader.readTableOfContents(packs.id(slot), fileBytes(slot)).ifPresent(unindexed);
        });
  }

  /// Calls `action` for each pack that is in an index file but missing from the listing.
  public void forEachMissing(Consumer<Pack> action) {
    Set<Id128> seen = new HashSet<>();
    forEachIndexed(pack -> {
      if (packs.find(pack.id()) == IdTable.ABSENT && seen.add(pack.id())) {
        action.accept(pack);
      }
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

  /// The packs whose table of contents could not be read, so that their blobs are not known.
  public List<Id128> packsWithoutTable() {
    return packs
        .slots()
        .filter(slot -> packs.get(slot, EXPECTED_SIZE_FIELD) == 0 && !deleted.get(slot))
        .mapToObj(packs::id)
        .toList();
  }

  public Set<String> indexFiles() {
    return Set.copyOf(indexFiles.keySet());
  }

  /// Estimates the number of blobs in the index files.
  long expectedBlobs() {
    return indexFiles.values().stream().mapToLong(size -> size / Pack.ENTRY_BYTES).sum();
  }

  public boolean isStoredTwice(Id128 pack) {
    return packs.get(packs.find(pack), SECOND_COPY_FIELD) > 0;
  }

  /// The size of all listed packs, without their second copies. Packs deleted since still count.
  public long bytes() {
    return packs.slots().mapToLong(this::fileBytes).sum();
  }

  /// Deletes a pack with its second copy, and returns their size.
  public long delete(Id128 pack) {
    repository.delete(Pack.file(pack), isStoredTwice(pack));
    deleted.set(slot(pack));
    return (isStoredTwice(pack) ? 2L : 1L) * fileBytes(slot(pack));
  }

  boolean isDeleted(Id128 pack) {
    return deleted.get(slot(pack));
  }

  int slot(Id128 pack) {
    return packs.find(pack);
  }

  Id128 id(int slot) {
    return packs.id(slot);
  }

  /// Returns a pack's correct size if that is known, and otherwise the size of its larger copy.
  int fileBytes(int slot) {
    int expected = packs.get(slot, EXPECTED_SIZE_FIELD);
    return expected > 0
        ? expected
        : Math.max(packs.get(slot, FIRST_COPY_FIELD), packs.get(slot, SECOND_COPY_FIELD)) - 1;
  }

  @Override
  public void close() {
    packs.close();
  }
}
