package dev.millrace.content;

import dev.millrace.base.BlockInput;
import dev.millrace.base.ByteUnits;
import dev.millrace.model.ReadStats;
import java.io.InputStream;
import java.io.OutputStream;

/// Reads the content of one version. Holds no file open and needs no closing. Only verified bytes
/// are returned; a read fails with CORRUPT_DATA when no good copy is left. Its message is for
/// people, its cause names the chunk.
public interface ContentReader {
  long sizeBytes();

  /// Reads `length` bytes from `position`, which must be inside the content. Opens only the frames
  /// that it needs.
  void read(long position, byte[] target, int offset, int length);

  /// The most efficient length for a [#read] at `position`. It is a multiple of the frame size.
  default int stepBytes(long position) {
    return (int) ByteUnits.MIB;
  }

  /// Writes `length` bytes from `position` to `sink`, reading ahead.
  ///
  /// @throws dev.millrace.base.MillraceException IO_ERROR with the sink's `IOException` as cause
  ///   when the sink fails
  void transferTo(long position, long length, OutputStream sink);

  /// Returns `lengthBytes` bytes from `position` as a stream without a buffer.
  default InputStream stream(long position, long lengthBytes, Runnable onClose) {
    return new BlockInput() {
      private long doneBytes;

      @Override
      public int read(byte[] target, int offset, int length) {
        if (doneBytes == lengthBytes) {
          return -1;
        }
        int count = (int) Math.min(length, lengthBytes - doneBytes);
        ContentReader.this.read(position + doneBytes, target, offset, count);
        doneBytes += count;
        return count;
      }

      @Override
      public void close() {
        onClose.run();
      }
    };
  }

  /// Where the bytes came from that were read so far.
  default ReadStats stats() {
    return ReadStats.NONE;
  }
}
