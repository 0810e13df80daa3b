package dev.millrace.sandbox;

import dev.millrace.base.MillraceException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Provides an on-disk `/tmp` for programs whose scratch limit is larger than their memory.
/// Thread-safe.
public interface DiskScratch {
  /// Leaves all scratch in memory.
  DiskScratch NONE = (_, _) -> Optional.empty();

  /// The scratch folder of one program.
  ///
  /// @param failure supplies the error if a read or write failed through a fault of the machine
  /// @param wasFull whether a write has been refused because of the size limit
  /// @param remove deletes the folder with all its files
  record Folder(
      Path path,
      Supplier<Optional<MillraceException>> failure,
      BooleanSupplier wasFull,
      Runnable remove) {}

  /// Creates an empty folder that holds up to `sizeBytes`, or returns empty if this machine can't
  /// provide one.
  ///
  /// @param mountPoint always the same path, which only this process and its programs can reach
  /// @throws MillraceException IO_ERROR
  Optional<Folder> open(Path mountPoint, long sizeBytes);

  /// Unmounts and removes everything, including the leftovers of a killed process. No program may
  /// be running.
  default void clear(Path mountPoint) {}
}
