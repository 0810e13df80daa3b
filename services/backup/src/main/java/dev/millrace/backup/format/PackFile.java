package dev.millrace.backup.format;

import dev.millrace.base.Id128;
import dev.millrace.wire.crypto.SegmentCipher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// A reusable buffer for reading and decrypting a [Pack] (a backup file of many encrypted blobs),
/// or a range of it, from the backup *target* (the place where the backup is stored). Not
/// thread-safe.
///
/// All reads go through `Repository.tryRead`. It returns the number of bytes read, a negative
/// number if the file doesn't exist, or empty if the disk reports a read error.
final class PackFile {

  /// The unit in which a disk loses data.
  private static final int SECTOR_BYTES = 4 << 10;

  /// The maximum number of failed reads per file, because each may wait for a timeout. Locating one
  /// bad sector takes about a dozen.
  private static final int MAX_FAILED_READS = 48;

  private final Repository repository;

  /// The ciphers to try on the selected pack. There is one for each of the backup's recovery keys,
  /// because a pack may still be encrypted with a key that has since been replaced.
  private final List<SegmentCipher> ciphers = new ArrayList<>();

  private byte[] encrypted = new byte[0];
  private byte[] plain = new byte[0];

  /// The offset in the file of the first byte of `encrypted`.
  private int start;

  private int failedReads;

  PackFile(Repository repository) {
    this.repository = repository;
  }

  void selectPack(Id128 pack) {
    ciphers.clear();
    repository.keys().forEach(key -> ciphers.add(key.packCipher(pack)));
  }

  /// Reads a range of a file into the buffer. Returns false unless the whole range was read.
  boolean fetch(String file, int offset, int length) {
    encrypted = atLeast(encrypted, length);
    start = offset;
    return repository.tryRead(file, offset, encrypted, length).orElse(-1) == length;
  }

  /// Reads a whole file, and corrects it using its parity. Parts that are missing or unreadable are
  /// filled with zeros before the correction.
  ///
  /// @return the state of the file, or empty if it doesn't exist
  Optional<Integrity> load(String file, int fileBytes) {
    encrypted = atLeast(encrypted, fileBytes);
    start = 0;
    Optional<Integer> count = repository.tryRead(file, 0, encrypted, fileBytes);
    if (count.orElse(-1) == fileBytes) {
      return Optional.of(Parity.correct(encrypted, fileBytes));
    }
    // If the whole target is unavailable, so that neither its marker file nor any snapshot can be
    // found, fail instead of reporting this file as damaged.
    if (repository.marker().isEmpty() && !repository.exists()) {
      throw repository.target().noBackupError();
    }
    if (count.orElse(0) < 0) {
      return Optional.empty();
    }
    // Either the file is too short, or the disk has reported a read error (`count` is empty).
    Arrays.fill(encrypted, count.orElse(0), fileBytes, (byte) 0);
    failedReads = 0;
    if (count.isEmpty()) {
      salvage(file, 0, fileBytes);
    }
    // A file that wasn't read completely at first is never reported as better than CORRECTED. If it
    // can't be corrected and some reads have failed, it is UNREADABLE rather than LOST, because the
    // unread bytes may be intact.
    Integrity found = Parity.correct(encrypted, fileBytes).worse(Integrity.CORRECTED);
    return Optional.of(found.contentAvailable() || failedReads == 0 ? found : Integrity.UNREADABLE);
  }

  /// Reads as much of a range as possible. If the read fails, the range is split in two at a sector
  /// boundary and each half is tried again, until only the bad sectors remain unread.
  private void salvage(String file, int offset, int length) {
    if (failedReads >= MAX_FAILED_READS) {
      return;
    }
    byte[] part = new byte[length];
    Optional<Integer> count = repository.tryRead(file, offset, part, length);
    if (count.isPresent()) {
      System.arraycopy(part, 0, encrypted, offset, Math.max(0, count.get()));
      return;
    }
    failedReads++;
    if (length > SECTOR_BYTES) {
      int half = Math.ceilDiv(length, 2 * SECTOR_BYTES) * SECTOR_BYTES;
      salvage(file, offset, half);
      salvage(file, offset + half, length - half);
    }
  }

  /// Decrypts blobs from the buffer. Passes the intact ones to `sink`, and returns the others.
  List<Pack.Blob> decrypt(List<Pack.Blob> blobs, PackReader.Sink sink) {
    List<Pack.Blob> bad = new ArrayList<>();
    for (Pack.Blob blob : blobs) {
      if (decrypt(blob.offset(), blob.encryptedBytes())) {
        sink.accept(blob.id(), plain, SegmentCipher.plainLength(blob.encryptedBytes()));
      } else {
        bad.add(blob);
      }
    }
    return bad;
  }

  /// The table of contents of the file that was loaded, or empty if it is damaged or none of the
  /// ciphers decrypts it.
  Optional<Pack> tableOfContents(int fileBytes) {
    // Find the end of the *payload*, which is the part of the file before its parity. Use -1 if the
    // file is too short even for an empty payload.
    int end = fileBytes < Parity.fileBytes(0) ? -1 : Parity.payloadBytes(encrypted, fileBytes);
    if (end < Integer.BYTES || end > fileBytes) {
      return Optional.empty();
    }
    // The last four bytes of the payload give the offset of the table, which ends just before them.
    end -= Integer.BYTES;
    int offset = ByteBuffer.wrap(encrypted).getInt(end);
    return offset >= 0 && offset < end && decrypt(offset, end - offset)
        ? Optional.of(Pack.decode(ByteBuffer.wrap(plain)))
        : Optional.empty();
  }

  /// Decrypts the bytes at this offset of the file into `plain`. Returns false if no cipher can.
  private boolean decrypt(int offset, int encryptedBytes) {
    plain = atLeast(plain, encryptedBytes);
    for (int i = 0; i < ciphers.size(); i++) {
      if (ciphers.get(i).decrypt(encrypted, offset - start, encryptedBytes, offset, plain)) {
        // All blobs in a file use the same key, so try this one first next time.
        Collections.swap(ciphers, 0, i);
        return true;
      }
    }
    return false;
  }

  /// Whether the loaded file's table of contents can be decrypted with the newest key.
  boolean hasNewestKey(Id128 pack, int fileBytes) {
    ciphers.clear();
    ciphers.add(repository.key().packCipher(pack));
    return tableOfContents(fileBytes).isPresent();
  }

  /// Returns `buffer` if it has at least `length` bytes, and otherwise a new array. The new one is
  /// twice as long as needed, unless that would exceed the size of a pack.
  private static byte[] atLeast(byte[] buffer, int length) {
    return buffer.length >= length
        ? buffer
        : new byte[Math.max(length, Math.min(2 * length, PackWriter.PACK_BYTES))];
  }
}
