package dev.millrace.local;

/// How commands that read local files, such as `put` and `sync`, treat symbolic links.
public enum SymlinkMode {
  /// Stores the file or folder that they lead to.
  FOLLOW,
  /// Stores them as links.
  KEEP,
  /// Skips them, with a message.
  SKIP
}
