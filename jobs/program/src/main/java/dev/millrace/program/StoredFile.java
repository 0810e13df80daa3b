package dev.millrace.program;

import java.io.OutputStream;

/// Random read access to one version of a stored file. Thread-safe.
public interface StoredFile {
  long sizeBytes();

  /// Writes a verified byte range to `sink`. The range must be within the file.
  ///
  /// @throws dev.millrace.base.MillraceException if reading fails; IO_ERROR if `sink` fails
  void transferTo(long offset, long length, OutputStream sink);
}
