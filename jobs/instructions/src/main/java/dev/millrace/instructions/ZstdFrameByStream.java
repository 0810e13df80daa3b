package dev.millrace.instructions;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import dev.millrace.base.ByteUnits;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;

/// Compresses Zstandard frames of any length with the library's streaming API.
final class ZstdFrameByStream implements ZstdCall.FrameSink {
  // The amount of data compressed per library call: one Zstandard block. It is small, so that a
  // task at a high level stops soon when it is cancelled or must let another task run.
  private static final int STEP_BYTES = (int) (128 * ByteUnits.KIB);

  private final ZstdCompressCtx context = new ZstdCompressCtx();
  private final Arena memory = Arena.ofShared();
  private final ByteBuffer source = memory.allocate(STEP_BYTES).asByteBuffer();
  private final ByteBuffer target = memory.allocate(STEP_BYTES).asByteBuffer();
  private final byte[] compressed = new byte[STEP_BYTES];

  @Override
  public long maxFrameBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void begin(int level, long sizeBytes) {
    context.reset();
    context.setLevel(level);
    context.setChecksum(true);
    context.setContentSize(true);
    context.setPledgedSrcSize(sizeBytes);
    target.clear();
  }

  @Override
  public void add(byte[] bytes, int length, OutputStream output, TaskContext task)
      throws IOException {
    for (int done = 0; done < length; done += STEP_BYTES) {
      source.clear();
      source.put(bytes, done, Math.min(STEP_BYTES, length - done)).flip();
      while (source.hasRemaining()) {
        context.compressDirectByteBufferStream(target, source, EndDirective.CONTINUE);
        drain(output, task, target.capacity() / 2);
      }
    }
  }

  @Override
  public void end(OutputStream output, TaskContext task) throws IOException {
    source.clear().flip();
    boolean ended = false;
    while (!ended) {
      ended = context.compressDirectByteBufferStream(target, source, EndDirective.END);
      drain(output, task, 1);
    }
  }

  /// Checks for cancellation, and writes out the compressed bytes if there are at least `minBytes`.
  private void drain(OutputStream output, TaskContext task, int minBytes) throws IOException {
    task.check();
    if (target.position() >= minBytes) {
      target.flip();
      int n = target.remaining();
      target.get(compressed, 0, n);
      target.clear();
      output.write(compressed, 0, n);
    }
  }

  @Override
  public void close() {
    context.close();
    memory.close();
  }
}
