package dev.millrace.instructions;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import dev.millrace.base.ByteUnits;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;

/// Compresses each frame in a single call, using 17 MiB of off-heap memory per slot. An arena frees
/// that memory in [#close], whereas a direct buffer would have to wait for garbage collection.
///
/// The window size is the level's default, 2 MiB at level 3. A window covering the whole frame
/// makes the output 4 % smaller, but takes 15 to 20 % longer when all cores are busy, because it
/// does not fit in the CPU caches.
final class ZstdFrameAtOnce implements ZstdCall.FrameSink {
  private static final int FRAME_BYTES = (int) (8 * ByteUnits.MIB);
  private static final int STEP_BYTES = (int) (256 * ByteUnits.KIB);

  private final ZstdCompressCtx context = new ZstdCompressCtx();
  private final Arena memory = Arena.ofShared();
  private final ByteBuffer source = memory.allocate(FRAME_BYTES).asByteBuffer();
  private final ByteBuffer target = memory.allocate(Zstd.compressBound(FRAME_BYTES)).asByteBuffer();
  private final byte[] compressed = new byte[STEP_BYTES];

  @Override
  public long maxFrameBytes() {
    return FRAME_BYTES;
  }

  @Override
  public void begin(int level, long sizeBytes) {
    context.reset();
    context.setLevel(level);
    context.setChecksum(true);
    source.clear();
  }

  @Override
  public void add(byte[] bytes, int length, OutputStream output, TaskContext task) {
    source.put(bytes, 0, length);
  }

  @Override
  public void end(OutputStream output, TaskContext task) throws IOException {
    target.clear();
    int length =
        context.compressDirectByteBuffer(
            target, 0, target.capacity(), source, 0, source.position());
    task.check();
    target.limit(length);
    while (target.hasRemaining()) {
      int n = Math.min(STEP_BYTES, target.remaining());
      target.get(compressed, 0, n);
      output.write(compressed, 0, n);
    }
  }

  @Override
  public void close() {
    context.close();
    memory.close();
  }
}
