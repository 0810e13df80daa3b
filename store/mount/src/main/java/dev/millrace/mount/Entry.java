package dev.millrace.mount;

import java.time.Instant;

/// The attributes that `stat` reports for a file or folder.
///
/// @param mode the permission bits
/// @param links the number of hard links
public record Entry(Kind kind, long sizeBytes, Instant modified, int mode, int links) {

  /// The type of a directory entry.
  public enum Kind {
    FILE,
    FOLDER,
    LINK,
    PIPE,
    SOCKET
  }
}
