package dev.millrace.mount;

import dev.millrace.base.EncryptedTempFile;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SystemError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The bytes of a file that is being written, in an encrypted temporary file. Thread-safe.
final class Spool implements FileTree.Handle {
  private final Path folder;
  private final EncryptedTempFile file;

  Spool(Path folder) {
    this.folder = folder;
    try {
      this.file = EncryptedTempFile.create(folder);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  @Override
  public void read(ByteBuffer target, long offset) {
    try {
      file.read(target, offset);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  @Override
  public void write(ByteBuffer source, long offset) {
    try {
      file.write(source, offset);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  /// Truncates the contents, or extends them with zeros.
  @Override
  public void resize(long sizeBytes) {
    try {
      file.resize(sizeBytes);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  /// Returns a stream of the whole contents. It doesn't have to be closed.
  InputStream stream() {
    return file.input();
  }

  @Override
  public void close() {
    file.close();
  }

  private static MillraceException failed(Path folder, IOException e) {
    String why = String.valueOf(e.getMessage());
    return new MillraceException(
        SystemError.of(e) == SystemError.NO_SPACE ? ErrorCode.DISK_FULL : ErrorCode.IO_ERROR,
        "temporary file in "
            + folder
            + ": "
            + why
            + ": free up space, or mount with another TMPDIR",
        e);
  }
}
