package dev.millrace.mount;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Method; // house: jFUSE has no other way to this field
import org.cryptomator.jfuse.api.Stat;

/// Sets `st_blocks`, for which jFUSE has no method. With 0 there, `du` shows nothing, and `tar
/// --sparse` takes a file for one hole and stores zeros.
final class StatBlocks {
  /// In `struct stat` of x86-64 and AArch64.
  private static final long OFFSET = 64;

  private static final long UNIT_BYTES = 512;

  /// jFUSE's `Stat` is a record whose one component is the native structure.
  private static final ClassValue<Method> STRUCTURE =
      new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
          Method accessor = type.getRecordComponents()[0].getAccessor();
          accessor.setAccessible(true); // house: the library has no other way to this field
          return accessor;
        }
      };

  private StatBlocks() {}

  static void set(Stat stat, long sizeBytes) {
    try {
      MemorySegment structure = (MemorySegment) STRUCTURE.get(stat.getClass()).invoke(stat);
      structure.set(ValueLayout.JAVA_LONG, OFFSET, Math.ceilDiv(sizeBytes, UNIT_BYTES));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of jFUSE has another Stat", e);
    }
  }
}
