package dev.millrace.worker.plugin;

import java.io.OutputStream;
import java.util.Objects;

/// The output stream that a plug-in writes to during a call. It buffers small writes. Flushing or
/// closing it, as wrapping streams do, doesn't end the task's output.
final class GuardedOutput extends OutputStream {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String WRITE_ACTION = "it wrote";

  private final PluginInvocation<?> call;
  private final OutputStream output;
  private byte[] buffer = {};
  private int filled;

  GuardedOutput(PluginInvocation<?> call, OutputStream output) {
    this.call = call;
    this.output = output;
  }

  @Override
  public void write(int b) {
    ensureBufferSpace();
    buffer[filled++] = (byte) b;
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, source.length);
    if (length == 0) {
      return;
    }
    ensureBufferSpace();
    if (length <= buffer.length - filled) {
      System.arraycopy(source, offset, buffer, filled, length);
      filled += length;
      return;
    }
    flushBuffer();
    call.serveRequest(WRITE_ACTION, () -> output.write(source, offset, length));
  }

  private void ensureBufferSpace() {
    call.requireCallThread(WRITE_ACTION);
    if (buffer.length == 0) {
      buffer = new byte[BUFFER_BYTES];
    }
    if (filled == buffer.length) {
      flushBuffer();
    }
  }

  /// Writes out the buffered bytes. Also called on the plug-in's thread after its code has
  /// returned.
  void flushBuffer() {
    if (filled > 0) {
      call.serveRequest(WRITE_ACTION, () -> output.write(buffer, 0, filled));
      filled = 0; // Reset last: the plug-in may catch a stack overflow and go on.
    }
  }

  @Override
  public void flush() {
    flushBuffer();
  }

  @Override
  public void close() {
    flushBuffer();
  }
}
