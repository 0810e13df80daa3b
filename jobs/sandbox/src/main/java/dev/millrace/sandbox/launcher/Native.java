package dev.millrace.sandbox.launcher;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/// Calls functions of the C library whose parameters are integers and pointers. On x86-64 and
/// AArch64 all of them can share one method handle, which keeps the launcher's start short.
final class Native {
  static final int ENOENT = 2;
  static final int EINTR = 4;
  static final int E2BIG = 7;
  static final int EACCES = 13;
  static final int EINVAL = 22;
  static final int O_CLOEXEC = 02000000;

  private static final int MAX_ARGUMENTS = 6;

  // NOLINT: the launcher's class path lacks `base`, and so `NativeCall`
  private static final Linker LINKER = Linker.nativeLinker();

  @SuppressWarnings("restricted") // each call follows the function's manual page
  private static final MethodHandle CALL =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
          Linker.Option.captureCallState("errno"),
          Linker.Option.firstVariadicArg(1));

  private Native() {}

  /// Returns the function's result, or the negated `errno` if that result is -1.
  static int call(String function, long... arguments) {
    long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
      MemorySegment address = LINKER.defaultLookup().findOrThrow(function);
      int result =
          (int) CALL.invokeExact(address, errno, all[0], all[1], all[2], all[3], all[4], all[5]);
      return result == -1 ? -errno.get(JAVA_INT, 0) : result;
    } catch (Throwable e) {
      throw new IllegalStateException("bug: " + function, e);
    }
  }

  /// Returns the result of a [#call], or throws an `IOException` if it is an error.
  static int check(String what, int result) throws IOException {
    if (result < 0) {
      throw new IOException(what + " failed with errno " + -result);
    }
    return result;
  }

  static int open(String path, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return call("open", arena.allocateFrom(path).address(), flags | O_CLOEXEC);
    }
  }
}
