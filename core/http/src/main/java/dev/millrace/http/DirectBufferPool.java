package dev.millrace.http;

import dev.millrace.base.ByteUnits;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;

/// A small pool of direct buffers for response bodies. Allocating and zeroing a buffer for every
/// response would cost more than filling it.
final class DirectBufferPool {
  /// Large enough that system calls are a small part of the cost of a bulk transfer.
  static final int BUFFER_BYTES = (int) (256 * ByteUnits.KIB);

  private static final int MAX_IDLE_BUFFERS = 32;

  private final ArrayBlockingQueue<ByteBuffer> idleBuffers =
      new ArrayBlockingQueue<>(MAX_IDLE_BUFFERS);

  ByteBuffer take() {
    ByteBuffer buffer = idleBuffers.poll();
    return buffer != null ? buffer : ByteBuffer.allocateDirect(BUFFER_BYTES);
  }

  /// Returns a buffer to the pool. The caller must ensure that no pending write still uses it.
  void giveBack(ByteBuffer buffer) {
    var _ = idleBuffers.offer(buffer);
  }
}
