package dev.millrace.mount;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.millrace.base.NativeCall;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import org.cryptomator.jfuse.api.Fuse;

/// Works around two limitations of jFUSE, the Java binding for libfuse. Before a writable [Mount]
/// starts, this class patches `struct fuse_operations`, the table of callbacks that jFUSE has
/// filled in for libfuse.
///
/// - jFUSE has no `mknod`, `link`, `fallocate` or `copy_file_range`. This class adds callbacks for
///   them, which forward to the [FuseAdapter].
/// - jFUSE crashes on a null path, which libfuse passes for an open file whose folder was removed.
///   The affected callbacks are wrapped, so that they get [FuseAdapter#NO_PATH] instead.
@SuppressWarnings("restricted") // the launcher allows native access
final class OperationTable {
  /// A function pointer in the structure. Its index is part of libfuse's binary interface.
  private record Slot(int index, FunctionDescriptor signature) {
    /// Creates the slot of a function that takes a path and returns an `int`.
    ///
    /// @param further the parameters after the path
    static Slot of(int index, MemoryLayout... further) {
      return new Slot(
          index, FunctionDescriptor.of(JAVA_INT, ADDRESS).appendArgumentLayouts(further));
    }
  }

  private static final Slot MKNOD = Slot.of(2, JAVA_INT, JAVA_LONG);
  private static final Slot LINK = Slot.of(8, ADDRESS);
  private static final Slot FALLOCATE = Slot.of(39, JAVA_INT, JAVA_LONG, JAVA_LONG, ADDRESS);

  /// The first layout is the result, a byte count. The parameters are the source's path, file and
  /// offset, the target's path, file and offset, the length, and the flags.
  private static final Slot COPY_FILE_RANGE =
      new Slot(
          40,
          FunctionDescriptor.of(
              JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG, JAVA_LONG,
              JAVA_INT));

  /// The callbacks of jFUSE that libfuse may call with a null path.
  private static final List<Slot> WITH_OPTIONAL_PATH =
      List.of(
          Slot.of(0, ADDRESS, ADDRESS), // getattr
          Slot.of(9, JAVA_INT, ADDRESS), // chmod
          Slot.of(10, JAVA_INT, JAVA_INT, ADDRESS), // chown
          Slot.of(11, JAVA_LONG, ADDRESS), // truncate
          Slot.of(13, ADDRESS, JAVA_LONG, JAVA_LONG, ADDRESS), // read
          Slot.of(14, ADDRESS, JAVA_LONG, JAVA_LONG, ADDRESS), // write
          Slot.of(16, ADDRESS), // flush
          Slot.of(17, ADDRESS), // release
          Slot.of(18, JAVA_INT, ADDRESS), // fsync
          Slot.of(24, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, JAVA_INT), // readdir
          Slot.of(32, ADDRESS, ADDRESS)); // utimens

  /// The offset of `fh`, the handle of an open file, in `struct fuse_file_info`.
  private static final long HANDLE_OFFSET = 16;

  private final FuseAdapter adapter;
  private final MemorySegment table;
  private final Arena arena;
  private final MemorySegment noPath;

  private OperationTable(Fuse fuse, FuseAdapter adapter) throws ReflectiveOperationException {
    // jFUSE doesn't expose the table or the arena that owns its memory, so read its private fields.
    var fields = MethodHandles.privateLookupIn(Fuse.class, MethodHandles.lookup());
    this.adapter = adapter;
    this.table =
        (MemorySegment)
            fields.findVarHandle(Fuse.class, "fuseOperationsStruct", MemorySegment.class).get(fuse);
    this.arena = (Arena) fields.findVarHandle(Fuse.class, "fuseArena", Arena.class).get(fuse);
    this.noPath = arena.allocateFrom(FuseAdapter.NO_PATH);
  }

  static void complete(Fuse fuse, FuseAdapter adapter) {
    try {
      new OperationTable(fuse, adapter).fill();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of jFUSE has another table of operations", e);
    }
  }

  private void fill() throws ReflectiveOperationException {
    var lookup = MethodHandles.lookup();
    set(MKNOD, lookup.bind(this, "mknod", MKNOD.signature().toMethodType()));
    set(LINK, lookup.bind(this, "link", LINK.signature().toMethodType()));
    set(FALLOCATE, lookup.bind(this, "fallocate", FALLOCATE.signature().toMethodType()));
    // `copyRange` doesn't need the first argument of `copy_file_range`, the source's path. Look the
    // method up without that parameter, and then adapt it to accept and ignore the argument.
    MethodType copyType = COPY_FILE_RANGE.signature().toMethodType().dropParameterTypes(0, 1);
    set(
        COPY_FILE_RANGE,
        MethodHandles.dropArguments(
            lookup.bind(this, "copyRange", copyType), 0, MemorySegment.class));
    MethodHandle orNoPath =
        lookup.bind(
            this, "orNoPath", MethodType.methodType(MemorySegment.class, MemorySegment.class));
    // Wrap each of jFUSE's callbacks that may get a null path, so that it gets NO_PATH instead.
    for (Slot slot : WITH_OPTIONAL_PATH) {
      MethodHandle original =
          NativeCall.bind(table.getAtIndex(ADDRESS, slot.index()), slot.signature());
      set(slot, MethodHandles.filterArguments(original, 0, orNoPath));
    }
  }

  private void set(Slot slot, MethodHandle function) {
    table.setAtIndex(ADDRESS, slot.index(), NativeCall.callback(function, slot.signature(), arena));
  }

  // `fill` finds the next five methods by name, and libfuse calls them through the table.

  MemorySegment orNoPath(MemorySegment path) {
    return path.address() == 0 ? noPath : path;
  }

  int mknod(MemorySegment path, int mode, long device) {
    return adapter.mknod(text(path), mode);
  }

  int link(MemorySegment from, MemorySegment to) {
    return adapter.hardLink(text(from), text(to));
  }

  int fallocate(MemorySegment path, int mode, long offset, long length, MemorySegment file) {
    return adapter.fallocate(text(path), mode, offset, length, handle(file));
  }

  /// Implements `copy_file_range`. Only a copy to the same offset, without flags, is supported.
  /// `from` and `to` point to the `fuse_file_info` of the two files.
  long copyRange(
      MemorySegment from,
      long fromOffset,
      MemorySegment toPath,
      MemorySegment to,
      long toOffset,
      long length,
      int flags) {
    return fromOffset == toOffset && flags == 0
        ? adapter.copyRange(text(toPath), handle(from), handle(to), toOffset, length)
        : -Errno.ENOTSUP.number();
  }

  /// Reads the file handle from a `struct fuse_file_info`. A pointer from C has no known size, so
  /// `reinterpret` must give it one before it can be read.
  private static long handle(MemorySegment file) {
    return file.reinterpret(HANDLE_OFFSET + Long.BYTES).get(JAVA_LONG, HANDLE_OFFSET);
  }

  /// Reads a path, which is a NUL-terminated C string or null.
  private String text(MemorySegment path) {
    return orNoPath(path).reinterpret(Integer.MAX_VALUE).getString(0);
  }
}
