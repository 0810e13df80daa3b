package dev.millrace.analysis.io;

import dev.millrace.base.EncryptedTempFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A temporary buffer that is written once and can then be read any number of times. Not
/// thread-safe.
///
/// Up to 64 KiB are kept in memory. Larger contents spill to an [EncryptedTempFile].
public final class EncryptedSpool extends OutputStream {
  private static final int BUFFER_BYTES = 1 << 16;

  private byte[] buffer = new byte[256];
  private int buffered;
  private long spilledBytes;
  private @Nullable EncryptedTempFile spill;

  EncryptedSpool() {}

  @Override
  public void write(int value) throws IOException {
    makeSpace();
    buffer[buffered++] = (byte) value;
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      makeSpace();
      int n = Math.min(length - done, buffer.length - buffered);
      System.arraycopy(source, offset + done, buffer, buffered, n);
      buffered += n;
      done += n;
    }
  }

  private void makeSpace() throws IOException {
    if (buffered < buffer.length) {
      return;
    }
    if (buffer.length < BUFFER_BYTES) {
      buffer = Arrays.copyOf(buffer, buffer.length * 4);
      return;
    }
    if (spill == null) {
      spill = EncryptedTempFile.create(EncryptedTempFile.systemFolder());
    }
    spill.write(ByteBuffer.wrap(buffer), spilledBytes);
    spilledBytes += buffered;
    buffered = 0;
  }

  /// Returns all bytes from the beginning. Nothing may be written after this call.
  public InputStream read() {
    InputStream tail = new ByteArrayInputStream(buffer, 0, buffered);
    return spill == null
        ? tail
        : new SequenceInputStream(new BufferedInputStream(spill.input(), BUFFER_BYTES), tail);
  }

  /// Frees the memory and the file. Closing the stream does not, so that it can still be read.
  public void discard() throws IOException {
    buffer = new byte[1];
    buffered = 0;
    spilledBytes = 0;
    if (spill != null) {
      spill.close();
      spill = null;
    }
  }
}
