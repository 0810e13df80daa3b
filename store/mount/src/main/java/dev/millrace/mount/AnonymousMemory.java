package dev.millrace.mount;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/// Memory that comes straight from the kernel, and returns to it when it is freed. `malloc` would
/// keep freed memory, with the plaintext in it, in this process.
@SuppressWarnings("restricted") // the launcher allows native access
final class AnonymousMemory {
  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
  private static final long MAP_FAILED = -1;
  private static final int MADV_HUGEPAGE = 14;

  private static final MethodHandle MMAP =
      FuseDevice.function(
          "mmap",
          FunctionDescriptor.of(
              ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
  private static final MethodHandle MADVISE =
      FuseDevice.function("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle MUNMAP =
      FuseDevice.function("munmap", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG));

  private AnonymousMemory() {}

  /// Returns memory that is freed when `arena` is closed, or nothing if the kernel refuses.
  static Optional<MemorySegment> map(long sizeBytes, Arena arena) {
    try {
      var start =
          (MemorySegment)
              MMAP.invokeExact(0L, sizeBytes, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0L);
      if (start.address() == MAP_FAILED) {
        return Optional.empty();
      }
      MADVISE.invokeExact(start, sizeBytes, MADV_HUGEPAGE);
      return Optional.of(start.reinterpret(sizeBytes, arena, it -> unmap(it, sizeBytes)));
    } catch (Throwable e) {
      throw new IllegalStateException("bug: mmap", e);
    }
  }

  private static void unmap(MemorySegment start, long sizeBytes) {
    try {
      MUNMAP.invokeExact(start, sizeBytes);
    } catch (Throwable e) {
      throw new IllegalStateException("bug: munmap", e);
    }
  }
}
