package dev.millrace.wire.volume;

import org.jspecify.annotations.Nullable;

/// The result of decoding an on-disk structure, which may be intact, blank or damaged.
///
/// @param <T> the expected type
public sealed interface Decoded<T> {
  /// The bytes are intact.
  record Intact<T>(T value) implements Decoded<T> {}

  /// The bytes are zeros. They were never written, or were released to the file system.
  record Blank<T>() implements Decoded<T> {}

  /// The bytes are damaged.
  ///
  /// @param what the damaged field and its value, for a message
  /// @param corrected the original value, if only a single byte or one of two copies is damaged
  record Damaged<T>(String what, @Nullable T corrected) implements Decoded<T> {}
}
