package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.wire.seal.SegmentCipher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads packs, and corrects them by their parity where that is needed. Not thread-safe.
public final class PackReader {

  /// Blobs that lie closer together are fetched by one read.
  private static final int GAP_BYTES = 256 << 10;

  /// Takes a blob. The array is used again for the next one.
  public interface Sink {
    void accept(Id128 id, byte[] blob, int length);
  }

  private final Repository repository;
  private byte[] sealed = new byte[0];
  private byte[] plain = new byte[0];

  public PackReader(Repository repository) {
    this.repository = repository;
  }

  /// Reads some blobs of a pack, and returns how many of them are lost.
  public int read(BlobIndex.Selection wanted, Sink sink) {
    SegmentCipher cipher = repository.key().packCipher(wanted.pack());
    List<Pack.Blob> blobs = wanted.blobs();
    List<Pack.Blob> bad = new ArrayList<>();
    for (int first = 0, next = 1; first < blobs.size(); next++) {
      if (next == blobs.size()
          || blobs.get(next).offset() - blobs.get(next - 1).end() > GAP_BYTES) {
        int offset = blobs.get(first).offset();
        fetch(wanted.pack(), offset, blobs.get(next - 1).end() - offset);
        bad.addAll(open(cipher, blobs.subList(first, next), offset, sink));
        first = next;
      }
    }
    if (bad.isEmpty()) {
      return 0;
    }
    load(wanted.pack(), wanted.fileBytes());
    int lost = open(cipher, bad, 0, sink).size();
    repository.found(Pack.file(wanted.pack()), lost > 0 ? Integrity.LOST : Integrity.CORRECTED);
    return lost;
  }

  /// Reads and authenticates every byte of a pack.
  public Integrity verify(Pack pack) {
    Integrity found = load(pack.id(), pack.fileBytes());
    if (found != Integrity.LOST
        && (loadedTable(pack.id(), pack.fileBytes()).isEmpty()
            || !open(repository.key().packCipher(pack.id()), pack.blobs(), 0, (_, _, _) -> {})
                .isEmpty())) {
      found = Integrity.LOST;
    }
    repository.found(Pack.file(pack.id()), found);
    return found;
  }

  /// Writes a damaged pack again. Returns false when some of it is lost.
  public boolean mend(Pack pack) {
    boolean whole = verify(pack) != Integrity.LOST;
    if (whole) {
      repository.store(Pack.file(pack.id()), sealed, pack.fileBytes());
    }
    return whole;
  }

  /// Reads the table of contents from the pack itself.
  Optional<Pack> table(Id128 pack, int fileBytes) {
    Integrity found =
        fileBytes == 0 || fileBytes >= Repository.MOST_FILE_BYTES
            ? Integrity.LOST
            : load(pack, fileBytes);
    Optional<Pack> table =
        found == Integrity.LOST ? Optional.empty() : loadedTable(pack, fileBytes);
    repository.found(Pack.file(pack), table.isPresent() ? found : Integrity.LOST);
    return table;
  }

  private Optional<Pack> loadedTable(Id128 pack, int fileBytes) {
    int end = Parity.payloadBytes(sealed, fileBytes) - Integer.BYTES;
    int offset = end < 0 ? -1 : ByteBuffer.wrap(sealed).getInt(end);
    return offset < 0 || offset > end
        ? Optional.empty()
        : repository
            .key()
            .packCipher(pack)
            .open(sealed, offset, end - offset, offset)
            .map(table -> Pack.decode(ByteBuffer.wrap(table)));
  }

  private Integrity load(Id128 pack, int fileBytes) {
    fetch(pack, 0, fileBytes);
    return Parity.correct(sealed, fileBytes);
  }

  /// What the file lacks becomes zeros.
  private void fetch(Id128 pack, int offset, int length) {
    sealed = atLeast(sealed, length);
    int count = repository.target().read(Pack.file(pack), offset, sealed, length);
    if (count < length) {
      // A target that was unplugged is not a damaged one.
      if (!repository.exists()) {
        throw repository.target().absent();
      }
      Arrays.fill(sealed, Math.max(0, count), length, (byte) 0);
    }
  }

  /// Opens blobs from what was fetched at `offset`, and returns those that are damaged.
  private List<Pack.Blob> open(SegmentCipher cipher, List<Pack.Blob> blobs, int offset, Sink sink) {
    List<Pack.Blob> bad = new ArrayList<>();
    for (Pack.Blob blob : blobs) {
      plain = atLeast(plain, blob.sealedBytes());
      if (cipher.open(sealed, blob.offset() - offset, blob.sealedBytes(), blob.offset(), plain)) {
        sink.accept(blob.id(), plain, SegmentCipher.plainLength(blob.sealedBytes()));
      } else {
        bad.add(blob);
      }
    }
    return bad;
  }

  private static byte[] atLeast(byte[] buffer, int length) {
    return buffer.length >= length
        ? buffer
        : new byte[Math.max(length, Math.min(2 * length, PackWriter.PACK_BYTES))];
  }
}
