package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.wire.crypto.SegmentCipher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Reads and decrypts blobs (chunks of file contents, or catalog data) from a backup's [Pack]
/// files, each of which holds many blobs. If a blob is damaged, this class tries to correct the
/// pack with its parity (error correction data), and then reads the pack's second copy. Not
/// thread-safe.
public final class PackReader {

  /// Blobs that are at most this far apart are fetched in a single read.
  private static final int GAP_BYTES = 256 << 10;

  /// Receives a blob. The array is reused for the next blob.
  public interface Sink {
    void accept(Id128 id, byte[] blob, int length);
  }

  private final Repository repository;
  private final PackFile file;

  public PackReader(Repository repository) {
    this.repository = repository;
    this.file = new PackFile(repository);
  }

  /// Reads some blobs from a pack, and returns those that couldn't be read.
  List<Pack.Blob> read(BlobIndex.Selection selection, Sink sink) {
    String name = Pack.file(selection.pack());
    file.selectPack(selection.pack());
    List<Pack.Blob> blobs = selection.blobs();
    List<Pack.Blob> bad = new ArrayList<>();
    // Split the blobs, which are sorted by offset, into runs at each large gap. Each run is fetched
    // with one read. If that read fails, all blobs of the run count as bad. Otherwise only those
    // that `decrypt` returns do, because they are damaged.
    for (int first = 0, next = 1; first < blobs.size(); next++) {
      if (next == blobs.size()
          || blobs.get(next).offset() - blobs.get(next - 1).end() > GAP_BYTES) {
        List<Pack.Blob> run = blobs.subList(first, next);
        int offset = run.getFirst().offset();
        bad.addAll(
            file.fetch(name, offset, run.getLast().end() - offset) ? file.decrypt(run, sink) : run);
        first = next;
      }
    }
    return bad.isEmpty()
        ? bad
        : readWhole(name, selection.fileBytes(), bad, /* checkBothCopies= */ false, sink);
  }

  /// Reads and authenticates every byte of a pack, and returns the blobs that couldn't be read.
  ///
  /// @param hasSecondCopy whether the pack has a second copy
  List<Pack.Blob> verify(Pack pack, boolean hasSecondCopy) {
    String name = Pack.file(pack.id());
    file.selectPack(pack.id());
    repository.forgetDamage(name);
    return readWhole(name, pack.fileBytes(), pack.blobs(), hasSecondCopy, (_, _, _) -> {});
  }

  /// Reads blobs from the whole pack file, using parity and the second copy to recover from damage.
  /// Returns the blobs that still couldn't be read.
  ///
  /// Each damaged copy is recorded in the repository: as CORRECTED if all blobs were read in the
  /// end, and otherwise as LOST, or as UNREADABLE if the backup's disk or bucket reported a read
  /// error. A missing second copy counts as damage only if `checkBothCopies` is set, because not
  /// every pack has one.
  ///
  /// @param checkBothCopies whether to read the second copy even if the first is complete
  private List<Pack.Blob> readWhole(
      String name, int fileBytes, List<Pack.Blob> blobs, boolean checkBothCopies, Sink sink) {
    List<Pack.Blob> bad = blobs;
    List<String> damaged = new ArrayList<>();
    // The state to record if some blobs stay bad. A read error worsens it to UNREADABLE.
    Integrity worst = Integrity.LOST;
    for (String copy : List.of(name, Repository.secondCopyName(name))) {
      // Whether this copy must exist and be checked. If not, it is read only for the bad blobs.
      boolean expected = checkBothCopies || copy.equals(name);
      if (!expected && bad.isEmpty()) {
        break;
      }
      // The result is empty if this copy doesn't exist.
      Optional<Integrity> found = file.load(copy, fileBytes);
      boolean intact = false;
      if (found.isPresent()) {
        List<Pack.Blob> badHere = file.decrypt(checkBothCopies ? blobs : bad, sink);
        intact =
            found.get() == Integrity.INTACT
                && badHere.isEmpty()
                && file.tableOfContents(fileBytes).isPresent();
        // A blob stays bad only if this copy couldn't supply it either.
        bad = bad.stream().filter(Set.copyOf(badHere)::contains).toList();
        worst = worst.worse(found.get());
      }
      if (!intact && (expected || found.isPresent())) {
        damaged.add(copy);
      }
    }
    for (String copy : damaged) {
      repository.recordDamage(copy, bad.isEmpty() ? Integrity.CORRECTED : worst);
    }
    return bad;
  }

  /// Rewrites a pack with the newest key, unless one of its blobs can't be read. Each blob keeps
  /// its offset and content, so no nonce is ever used for a different plaintext.
  ///
  /// @param hasSecondCopy whether to write a second copy
  public void rewrite(Pack pack, boolean hasSecondCopy) {
    byte[] bytes = new byte[pack.fileBytes()];
    SegmentCipher cipher = repository.key().packCipher(pack.id());
    Map<Id128, Integer> offsets = new HashMap<>();
    pack.blobs().forEach(blob -> offsets.put(blob.id(), blob.offset()));
    Sink reencrypt =
        (id, blob, length) ->
            cipher.encrypt(blob, 0, length, bytes, Objects.requireNonNull(offsets.get(id)));
    if (read(new BlobIndex.Selection(pack.id(), pack.fileBytes(), pack.blobs()), reencrypt)
        .isEmpty()) {
      PackWriter.store(repository, pack, bytes, hasSecondCopy);
    }
  }

  /// Whether a pack is known to be encrypted under the newest key.
  ///
  /// @param hasSecondCopy whether it has a second copy. That copy is written last, so if it has the
  ///   newest key, the first copy has it too
  public boolean hasNewestKey(Pack pack, boolean hasSecondCopy) {
    String name = Pack.file(pack.id());
    return file.load(hasSecondCopy ? Repository.secondCopyName(name) : name, pack.fileBytes())
            .isPresent()
        && file.hasNewestKey(pack.id(), pack.fileBytes());
  }

  /// Reads the table of contents from the pack itself, rather than from an index file. If that
  /// takes parity or the second copy, the pack is recorded as CORRECTED. If it fails, the pack is
  /// recorded as LOST or UNREADABLE, and the result is empty.
  Optional<Pack> readTableOfContents(Id128 pack, int fileBytes) {
    String name = Pack.file(pack);
    file.selectPack(pack);
    Integrity worst = Integrity.LOST;
    if (fileBytes > 0 && fileBytes < Repository.MAX_FILE_BYTES) {
      for (String copy : List.of(name, Repository.secondCopyName(name))) {
        Optional<Integrity> found = file.load(copy, fileBytes);
        Optional<Pack> table = found.flatMap(_ -> file.tableOfContents(fileBytes));
        if (table.isPresent()) {
          if (!copy.equals(name) || found.orElseThrow() != Integrity.INTACT) {
            repository.recordDamage(name, Integrity.CORRECTED);
          }
          return table;
        }
        worst = worst.worse(found.orElse(worst));
      }
    }
    repository.recordDamage(name, worst);
    return Optional.empty();
  }
}
