package dev.millrace.mount;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Method; // NOLINT: jFUSE has no other way to this field
import org.cryptomator.jfuse.api.FileInfo;
import org.cryptomator.jfuse.api.FuseConfig;
import org.cryptomator.jfuse.api.Stat;

/// Sets the fields of `struct stat`, `struct fuse_config` and `struct fuse_file_info` for which
/// jFUSE has no method. Their offsets are those of x86-64 and AArch64.
final class NativeFields {
  private static final long INODE_OFFSET = 8;
  private static final long BLOCKS_OFFSET = 64;
  private static final long USE_INO_OFFSET = 64;
  private static final long FILE_BITS_OFFSET = 4;
  private static final int DIRECT_IO_BIT = 1 << 1;
  private static final long UNIT_BYTES = 512;

  /// Each of jFUSE's wrappers is a record whose one component is the native structure.
  private static final ClassValue<Method> STRUCTURE =
      new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
          Method accessor = type.getRecordComponents()[0].getAccessor();
          accessor.setAccessible(true); // NOLINT: the library has no other way to this field
          return accessor;
        }
      };

  private NativeFields() {}

  /// Sets the block count. With 0 blocks, `du` would show nothing, and `tar --sparse` would treat
  /// the whole file as a hole.
  static void setBlocks(Stat stat, long sizeBytes) {
    structure(stat).set(ValueLayout.JAVA_LONG, BLOCKS_OFFSET, Math.ceilDiv(sizeBytes, UNIT_BYTES));
  }

  static void setInode(Stat stat, long number) {
    structure(stat).set(ValueLayout.JAVA_LONG, INODE_OFFSET, number);
  }

  /// Makes libfuse report the inode numbers set by [#setInode].
  static void useInodes(FuseConfig config) {
    structure(config).set(ValueLayout.JAVA_INT, USE_INO_OFFSET, 1);
  }

  /// Makes the kernel pass on each read of an open file, without using its page cache.
  static void setDirectIo(FileInfo file) {
    MemorySegment info = structure(file);
    int bits = info.get(ValueLayout.JAVA_INT, FILE_BITS_OFFSET);
    info.set(ValueLayout.JAVA_INT, FILE_BITS_OFFSET, bits | DIRECT_IO_BIT);
  }

  private static MemorySegment structure(Object wrapper) {
    try {
      return (MemorySegment) STRUCTURE.get(wrapper.getClass()).invoke(wrapper);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of jFUSE has another " + wrapper.getClass(), e);
    }
  }
}
