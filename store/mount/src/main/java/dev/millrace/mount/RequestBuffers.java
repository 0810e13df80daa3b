package dev.millrace.mount;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;

/// A pool of buffers that each hold one FUSE request, and then its response. Thread-safe.
final class RequestBuffers {
  private static final int MAX_FREE = 64;

  /// Two views of the same memory.
  record Buffer(MemorySegment memory, ByteBuffer bytes) {}

  private final BlockingDeque<Buffer> free = new LinkedBlockingDeque<>(MAX_FREE);

  Buffer take() {
    Buffer buffer = free.pollFirst();
    if (buffer != null) {
      return buffer;
    }
    MemorySegment memory =
        AnonymousMemory.map(FuseProtocol.BUFFER_BYTES)
            .orElseThrow(() -> new OutOfMemoryError("a buffer for FUSE requests"));
    return new Buffer(memory, memory.asByteBuffer().order(ByteOrder.nativeOrder()));
  }

  /// Takes a buffer back. It must not be used afterwards.
  void release(Buffer buffer) {
    if (!free.offerFirst(buffer)) {
      AnonymousMemory.unmap(buffer.memory());
    }
  }

  /// Returns the memory of the unused buffers to the kernel.
  void trim() {
    for (Buffer buffer; (buffer = free.pollFirst()) != null; ) {
      AnonymousMemory.unmap(buffer.memory());
    }
  }
}
