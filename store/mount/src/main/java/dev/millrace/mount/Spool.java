package dev.millrace.mount;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.millrace.base.BlockInput;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// The bytes of a file that is being written, on a local disk. The local file has no name, so a
/// killed mount leaves nothing. Thread-safe.
final class Spool implements FileTree.Handle {
  private final Path folder;
  private final FileChannel channel;

  Spool(Path folder) {
    this.folder = folder;
    try {
      Path file = Files.createTempFile(folder, "millrace-", "");
      this.channel = FileChannel.open(file, READ, WRITE, DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  @Override
  public void read(ByteBuffer target, long offset) {
    try {
      for (long at = offset; target.hasRemaining(); ) {
        int count = channel.read(target, at);
        if (count < 0) {
          return;
        }
        at += count;
      }
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  @Override
  public void write(ByteBuffer source, long offset) {
    try {
      for (long at = offset; source.hasRemaining(); ) {
        at += channel.write(source, at);
      }
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  /// Cuts the bytes off, or adds zeros.
  @Override
  public void resize(long sizeBytes) {
    try {
      if (sizeBytes > channel.size()) {
        write(ByteBuffer.allocate(1), sizeBytes - 1);
      }
      channel.truncate(sizeBytes);
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  /// All bytes. The stream need not be closed.
  InputStream stream() {
    return new BlockInput() {
      private long position;

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = channel.read(ByteBuffer.wrap(target, offset, length), position);
        position += Math.max(0, count);
        return count;
      }
    };
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // Its bytes are not needed any more.
    }
  }

  private static MillraceException failed(Path folder, IOException e) {
    String why = String.valueOf(e.getMessage());
    return new MillraceException(
        why.contains("No space left") ? ErrorCode.DISK_FULL : ErrorCode.IO_ERROR,
        "temporary file in " + folder + ": " + why + ": make room, or mount with another TMPDIR",
        e);
  }
}
