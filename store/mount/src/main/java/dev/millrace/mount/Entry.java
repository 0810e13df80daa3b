package dev.millrace.mount;

import java.time.Instant;

/// What `stat` shows of a name.
///
/// @param mode the permission bits
public record Entry(Kind kind, long sizeBytes, Instant modified, int mode) {
  /// What a name stands for.
  public enum Kind {
    FILE,
    FOLDER,
    LINK
  }
}
