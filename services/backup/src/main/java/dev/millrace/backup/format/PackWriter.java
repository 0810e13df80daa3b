package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.base.Limits;
import dev.millrace.wire.crypto.SegmentCipher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects a backup's blobs (chunks of file contents, or catalog data) into [Pack] files, and
/// writes each pack when it is full. Not thread-safe.
///
/// ```
/// | encrypted blobs | encrypted table of contents | offset of that table 4 | parity |
/// ```
public final class PackWriter {

  /// The size of a full pack. The largest chunk fits into one.
  public static final int PACK_BYTES = Limits.CHUNK_BYTES + (192 << 10);

  private static final int MAX_BLOBS = 16_384;

  private final Repository repository;
  private final IndexWriter index;
  private final boolean storeSecondCopy;
  private final List<Pack.Blob> blobs = new ArrayList<>();
  private byte[] file = new byte[0];
  private int used;
  private Id128 pack = Ids.random();
  private SegmentCipher cipher;

  private PackWriter(Repository repository, IndexWriter index, boolean storeSecondCopy) {
    this.repository = repository;
    this.index = index;
    this.storeSecondCopy = storeSecondCopy;
    this.cipher = repository.key().packCipher(pack);
  }

  public static PackWriter ofChunks(Repository repository, IndexWriter index) {
    return new PackWriter(repository, index, false);
  }

  /// Creates a writer for catalog rows and pages, whose packs are stored twice.
  public static PackWriter ofCatalog(Repository repository, IndexWriter index) {
    return new PackWriter(repository, index, true);
  }

  /// Adds the first bytes of an array as a blob. It is durable after [#flush].
  public void add(Id128 id, byte[] blob, int length) {
    int encryptedBytes = SegmentCipher.encryptedLength(length);
    if (blobs.size() == MAX_BLOBS
        || Pack.fileBytes(blobs.size() + 1, used + encryptedBytes) > PACK_BYTES) {
      flush();
    }
    int needed = Pack.fileBytes(blobs.size() + 1, used + encryptedBytes);
    if (needed > file.length) {
      file = Arrays.copyOf(file, Math.max(needed, Math.min(4 * needed, PACK_BYTES)));
    }
    cipher.encrypt(blob, 0, length, file, used);
    blobs.add(new Pack.Blob(id, used, encryptedBytes));
    used += encryptedBytes;
  }

  /// Writes the current pack, unless it is empty.
  public void flush() {
    if (blobs.isEmpty()) {
      return;
    }
    var full = new Pack(pack, blobs);
    store(repository, full, file, storeSecondCopy);
    index.add(full);
    blobs.clear();
    used = 0;
    pack = Ids.random();
    cipher = repository.key().packCipher(pack);
  }

  /// Completes and writes a pack whose encrypted blobs are at the beginning of `file`.
  static void store(Repository repository, Pack pack, byte[] file, boolean storeSecondCopy) {
    byte[] table = pack.encode();
    int used = pack.blobs().getLast().end();
    repository.key().packCipher(pack.id()).encrypt(table, 0, table.length, file, used);
    int end = used + SegmentCipher.encryptedLength(table.length);
    ByteBuffer.wrap(file).putInt(end, used);
    repository.store(
        Pack.file(pack.id()), file, Parity.append(file, end + Integer.BYTES), storeSecondCopy);
  }
}
