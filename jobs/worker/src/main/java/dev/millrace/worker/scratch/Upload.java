package dev.millrace.worker.scratch;

import dev.millrace.program.StoredFile;
import java.io.OutputStream;
import java.util.Optional;

/// A file that is sent to the store while a program writes it, so that it needs no scratch space.
/// Only one thread at a time uses it. Its methods fail with a `MillraceException`.
public interface Upload {
  /// Decides which files are uploaded. Thread-safe.
  interface Source {
    Source NONE = _ -> Optional.empty();

    /// Begins an upload, or returns nothing if the file should stay in scratch.
    ///
    /// @param path the file's absolute path within the program's scratch folder (`ScratchTree`)
    Optional<Upload> begin(String path);
  }

  OutputStream stream();

  /// Ends the upload, and returns its bytes for reading.
  StoredFile finish();

  /// Frees the bytes, before or after [#finish].
  void discard();
}
