package dev.millrace.worker.scratch;

import static dev.millrace.worker.scratch.BlockCipher.BLOCK_BYTES;
import static dev.millrace.worker.scratch.BlockCipher.RECORD_BYTES;

import dev.millrace.sandbox.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The bytes of the scratch files of one run. Each file has a number, and reads as zeros wherever
/// it was not written. The caller knows the sizes. Not thread-safe.
final class EncryptedFiles implements AutoCloseable {
  private static final int BATCH_BLOCKS = 32;
  private static final int MOST_OPEN = 32;

  private final Path folder;
  private final BlockCipher cipher;
  private final byte[] blocks = new byte[BATCH_BLOCKS * BLOCK_BYTES];
  private final byte[] records = new byte[BATCH_BLOCKS * RECORD_BYTES];

  /// The least recently used is first.
  private final SequencedMap<Long, RandomAccessFile> open = new LinkedHashMap<>();

  /// @param folder is created, and removed at the end
  EncryptedFiles(Path folder, SecureRandom random) throws IOException {
    this.folder =
        Files.createDirectories(
            folder,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    this.cipher = new BlockCipher(random);
  }

  /// Fills `target`.
  void read(long number, ByteBuffer target, long offset) throws IOException {
    for (long at = offset; target.hasRemaining(); ) {
      int skip = (int) (at % BLOCK_BYTES);
      int length = Math.min(target.remaining(), blocks.length - skip);
      load(file(number), at / BLOCK_BYTES, 0, Math.ceilDiv(skip + length, BLOCK_BYTES));
      target.put(blocks, skip, length);
      at += length;
    }
  }

  void write(long number, ByteBuffer source, long offset) throws IOException {
    RandomAccessFile file = file(number);
    for (long at = offset; source.hasRemaining(); ) {
      long first = at / BLOCK_BYTES;
      int skip = (int) (at % BLOCK_BYTES);
      int length = Math.min(source.remaining(), blocks.length - skip);
      int count = Math.ceilDiv(skip + length, BLOCK_BYTES);
      if (skip > 0) {
        load(file, first, 0, 1);
      }
      if ((skip + length) % BLOCK_BYTES > 0 && (count > 1 || skip == 0)) {
        load(file, first, count - 1, count);
      }
      source.get(blocks, skip, length);
      for (int i = 0; i < count; i++) {
        cipher.encrypt(blocks, records, i);
      }
      file.seek(first * RECORD_BYTES);
      file.write(records, 0, count * RECORD_BYTES);
      at += length;
    }
  }

  /// Decrypts the blocks `from` to `end` of the batch that begins at block `first` of the file.
  private void load(RandomAccessFile file, long first, int from, int end) throws IOException {
    long position = (first + from) * RECORD_BYTES;
    int stored = Math.clamp(file.length() - position, 0, (end - from) * RECORD_BYTES);
    file.seek(position);
    file.readFully(records, from * RECORD_BYTES, stored);
    Arrays.fill(records, from * RECORD_BYTES + stored, end * RECORD_BYTES, (byte) 0);
    for (int i = from; i < end; i++) {
      cipher.decrypt(records, blocks, i);
    }
  }

  /// Drops the bytes from `sizeBytes` on.
  void truncate(long number, long sizeBytes) throws IOException {
    if (sizeBytes == 0) {
      closeQuietly(open.remove(number));
      Files.deleteIfExists(path(number));
      return;
    }
    file(number).setLength(Math.ceilDiv(sizeBytes, BLOCK_BYTES) * RECORD_BYTES);
    write(number, ByteBuffer.allocate(Math.floorMod(-sizeBytes, BLOCK_BYTES)), sizeBytes);
  }

  private RandomAccessFile file(long number) throws IOException {
    RandomAccessFile known = open.get(number);
    RandomAccessFile file =
        known == null ? new RandomAccessFile(path(number).toFile(), "rw") : known;
    open.putLast(number, file);
    if (open.size() > MOST_OPEN) {
      open.sequencedValues().removeFirst().close();
    }
    return file;
  }

  private Path path(long number) {
    return folder.resolve(Long.toString(number));
  }

  @Override
  public void close() {
    open.values().forEach(EncryptedFiles::closeQuietly);
    open.clear();
    Folders.remove(folder);
  }

  private static void closeQuietly(@Nullable RandomAccessFile file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException _) {
      // Its bytes are not needed any more.
    }
  }
}
