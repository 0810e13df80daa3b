package dev.millrace.sandbox;

import dev.millrace.base.MillraceException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/// Provides `/tmp` for the programs whose scratch is larger than their memory. Thread-safe.

public interface DiskScratch {
  /// Leaves all scratch in memory.
  DiskScratch NONE = (_, _) -> Optional.empty();

  /// The scratch of one program.
  ///
  /// @param failure why the machine has refused a read or a write, if it has
  /// @param remove frees the folder with all its files
  record Folder(Path path, Supplier<Optional<MillraceException>> failure, Runnable remove) {}

  /// An empty folder that takes up to `sizeBytes`; absent when this machine can't provide one.
  ///
  /// @param mountPoint always the same path, which only this process and its programs can reach
  /// @throws MillraceException IO_ERROR
  Optional<Folder> open(Path mountPoint, long sizeBytes);

  /// Unmounts and removes everything, also what a killed process has left. No program may run.
  default void clear(Path mountPoint) {}
}
