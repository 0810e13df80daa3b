package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ByteUnits;
import dev.millrace.base.EncryptedTempFile;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SystemError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The bytes of a file that is being written. A small file stays in memory if there is room, and
/// any other is kept in an encrypted temporary file. Thread-safe.
///
/// A file is spooled in full, because streaming would allow only sequential writes, and `close`
/// couldn't be retried on another gateway.
final class Spool implements FileTree.Handle {
  static final int MAX_BYTES_IN_MEMORY = (int) (64 * ByteUnits.KIB);

  /// Where the spools of one mount keep their bytes.
  ///
  /// @param memory has a permit for each further spool that may stay in memory
  record Space(Path folder, Semaphore memory) {
    /// Allows 128 spools in memory, which take at most 8 MiB.
    Space(Path folder) {
      this(folder, new Semaphore(128));
    }
  }

  private final Space space;

  /// Holds the contents until there is a `file`. All bytes from `sizeBytes` on are zero.
  @GuardedBy("this")
  private byte[] bytes = new byte[0];

  @GuardedBy("this")
  private int sizeBytes;

  @GuardedBy("this")
  private boolean hasPermit;

  @GuardedBy("this")
  private @Nullable EncryptedTempFile file;

  Spool(Space space) {
    this.space = space;
  }

  @Override
  public synchronized void read(ByteBuffer target, long offset) {
    try {
      if (file != null) {
        file.read(target, offset);
      } else if (offset < sizeBytes) {
        target.put(bytes, (int) offset, Math.min(target.remaining(), sizeBytes - (int) offset));
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  @Override
  public synchronized void write(ByteBuffer source, long offset) {
    if (!source.hasRemaining()) {
      return;
    }
    long end = offset + source.remaining();
    try {
      if (makeRoomInMemory(end)) {
        source.get(bytes, (int) offset, source.remaining());
        sizeBytes = Math.max(sizeBytes, (int) end);
      } else {
        onDisk().write(source, offset);
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Truncates the contents, or extends them with zeros.
  @Override
  public synchronized void resize(long newSizeBytes) {
    try {
      if (makeRoomInMemory(newSizeBytes)) {
        Arrays.fill(bytes, Math.min((int) newSizeBytes, sizeBytes), sizeBytes, (byte) 0);
        sizeBytes = (int) newSizeBytes;
      } else {
        onDisk().resize(newSizeBytes);
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /// Grows the array to at least `length` bytes, or returns false if the contents belong on disk.
  @GuardedBy("this")
  private boolean makeRoomInMemory(long length) {
    if (file != null || length > MAX_BYTES_IN_MEMORY) {
      return false;
    }
    hasPermit = hasPermit || space.memory().tryAcquire();
    if (hasPermit && length > bytes.length) {
      bytes =
          Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, (int) length, MAX_BYTES_IN_MEMORY));
    }
    return hasPermit;
  }

  /// Returns the temporary file, and first moves the contents there. If that fails, they stay.
  @GuardedBy("this")
  private EncryptedTempFile onDisk() throws IOException {
    if (file != null) {
      return file;
    }
    EncryptedTempFile created = EncryptedTempFile.create(space.folder());
    try {
      created.write(ByteBuffer.wrap(bytes, 0, sizeBytes), 0);
    } catch (IOException e) {
      created.close();
      throw e;
    }
    freeMemory();
    file = created;
    return created;
  }

  /// Returns a stream of the whole contents. It doesn't have to be closed.
  synchronized InputStream stream() {
    return file == null ? new ByteArrayInputStream(Arrays.copyOf(bytes, sizeBytes)) : file.input();
  }

  @GuardedBy("this")
  private void freeMemory() {
    space.memory().release(hasPermit ? 1 : 0);
    hasPermit = false;
    bytes = new byte[0];
    sizeBytes = 0;
  }

  @Override
  public synchronized void close() {
    freeMemory();
    if (file != null) {
      file.close();
    }
  }

  private MillraceException failed(IOException e) {
    String why = String.valueOf(e.getMessage());
    return new MillraceException(
        SystemError.of(e) == SystemError.NO_SPACE ? ErrorCode.DISK_FULL : ErrorCode.IO_ERROR,
        "temporary file in "
            + space.folder()
            + ": "
            + why
            + ": free up space, or mount with another TMPDIR",
        e);
  }
}
