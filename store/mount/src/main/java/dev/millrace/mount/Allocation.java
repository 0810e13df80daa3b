package dev.millrace.mount;

import dev.millrace.mount.FileTree.Handle;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/// Implements `fallocate(2)` with the writes of a [Handle]. It checks the free space, but reserves
/// none. Meanwhile, the kernel may flush cached writes, but lets no program write.
final class Allocation {
  private static final int FALLOC_FL_KEEP_SIZE = 0x01;
  private static final int FALLOC_FL_PUNCH_HOLE = 0x02;
  private static final int FALLOC_FL_ZERO_RANGE = 0x10;

  private Allocation() {}

  static void apply(Handle file, int mode, long offset, long length, LongSupplier freeBytes) {
    long sizeBytes = file.stat().sizeBytes();
    long end = offset + length;
    // Without the `KEEP_SIZE` flag, the mode is 0 for a plain allocation, which writes nothing.
    // Punching a hole and zeroing a range both overwrite the existing part of the range with zeros.
    // Finally, the file grows to `end`, unless `KEEP_SIZE` is set.
    int action = mode & ~FALLOC_FL_KEEP_SIZE;
    if (action != FALLOC_FL_PUNCH_HOLE && end - sizeBytes > freeBytes.getAsLong()) {
      throw Errno.ENOSPC.errnoException();
    }
    if (action == FALLOC_FL_PUNCH_HOLE || action == FALLOC_FL_ZERO_RANGE) {
      writeZeros(file, offset, Math.min(end, sizeBytes));
    } else if (action != 0) {
      throw Errno.ENOTSUP.errnoException();
    }
    if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && end > sizeBytes) {
      file.grow(end);
    }
  }

  private static void writeZeros(Handle file, long from, long end) {
    ByteBuffer zeros = ByteBuffer.allocate(BlockCache.BLOCK_BYTES);
    for (long at = from; at < end; at += zeros.capacity()) {
      file.write(zeros.clear().limit((int) Math.min(zeros.capacity(), end - at)), at);
    }
  }
}
