package dev.millrace.cli.local;

/// How `put` treats symbolic links.
public enum SymlinkMode {
  /// Stores the file or folder that they lead to.
  FOLLOW,
  /// Stores them as links.
  KEEP,
  /// Skips them, with a message.
  SKIP
}
