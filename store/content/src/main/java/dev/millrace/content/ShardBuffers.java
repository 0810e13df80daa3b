package dev.millrace.content;

import dev.millrace.base.Limits;
import dev.millrace.wire.EncryptedChunk;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

/// A set of buffers for encoding or decoding shards, the pieces into which erasure coding divides a
/// chunk of a file. The buffers count against a process-wide memory budget until they are closed.
///
/// Two rules prevent deadlock. A caller acquires all the shard buffers that it needs at once. Also,
/// the budget is separate from that for chunk buffers, because a writer requests shard buffers
/// while holding chunk buffers. An instance isn't thread-safe, but any number may exist.
final class ShardBuffers implements AutoCloseable {
  private static final int BUDGET_BYTES =
      Math.clamp(
          Runtime.getRuntime().maxMemory() / 7, 2 * Limits.CHUNK_BYTES, 16 * Limits.CHUNK_BYTES);
  private static final Semaphore FREE_BYTES = new Semaphore(BUDGET_BYTES, true);

  /// The idle buffers. There are never more than were in use at once.
  private static final Deque<SoftReference<byte[]>> IDLE = new ConcurrentLinkedDeque<>();

  private final byte[][] arrays;
  private final int heldBytes;

  /// Waits for `count` arrays of at least `length` bytes. Their initial contents are arbitrary.
  ShardBuffers(int count, int length) {
    int rounded =
        Math.ceilDiv(length, EncryptedChunk.ENCRYPTED_FRAME_BYTES)
            * EncryptedChunk.ENCRYPTED_FRAME_BYTES;
    // A request that exceeds the whole budget is charged just the whole budget. Otherwise it would
    // wait forever.
    this.heldBytes = Math.min(BUDGET_BYTES, count * rounded);
    this.arrays = new byte[count][];
    FREE_BYTES.acquireUninterruptibly(heldBytes);
    try {
      Arrays.setAll(arrays, _ -> take(rounded));
    } catch (OutOfMemoryError e) {
      FREE_BYTES.release(heldBytes);
      throw e;
    }
  }

  /// Reuses the most recently released buffer if it has exactly this length. Otherwise that buffer
  /// is dropped, and a new one is allocated.
  private static byte[] take(int length) {
    SoftReference<byte[]> idle = IDLE.pollFirst();
    byte[] array = idle == null ? null : idle.get();
    return array != null && array.length == length ? array : new byte[length];
  }

  byte[][] arrays() {
    return arrays;
  }

  @Override
  public void close() {
    for (byte[] array : arrays) {
      IDLE.addFirst(new SoftReference<>(array));
    }
    FREE_BYTES.release(heldBytes);
  }
}
