package dev.millrace.base;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.stream.Stream;

/// Calls functions of the operating system for which Java has no API. Each call links its function
/// again, so this class is not for hot paths.
@SuppressWarnings("restricted") // calling the operating system is its purpose
final class NativeCall {
  private NativeCall() {}

  /// Loads a system library for the lifetime of the process.
  static SymbolLookup library(String name) {
    return SymbolLookup.libraryLookup(name, Arena.global());
  }

  /// Calls a function that returns a 32-bit integer. Each argument is an `Integer` or a pointer.
  static int callForInt(SymbolLookup library, String name, Object... arguments) {
    return (int) call(library, name, JAVA_INT, arguments);
  }

  /// Calls a function that returns a pointer.
  static MemorySegment callForPointer(SymbolLookup library, String name, Object... arguments) {
    return unbounded((MemorySegment) call(library, name, ADDRESS, arguments));
  }

  /// Allows reading through a pointer whose target has an unknown size.
  static MemorySegment unbounded(MemorySegment pointer) {
    return pointer.address() == 0 ? pointer : pointer.reinterpret(Integer.MAX_VALUE);
  }

  private static Object call(
      SymbolLookup library, String name, MemoryLayout result, Object[] arguments) {
    MemoryLayout[] layouts =
        Stream.of(arguments)
            .map(it -> it instanceof Integer ? JAVA_INT : ADDRESS)
            .toArray(MemoryLayout[]::new);
    try {
      return Linker.nativeLinker()
          .downcallHandle(library.findOrThrow(name), FunctionDescriptor.of(result, layouts))
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("bug: the system function " + name + " can't be called", e);
    }
  }
}
