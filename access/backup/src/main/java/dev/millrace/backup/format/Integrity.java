package dev.millrace.backup.format;

/// The state in which a file of a backup was found.
public enum Integrity {
  INTACT,
  /// It is damaged, and its parity gives all of it.
  CORRECTED,
  /// It is missing, or some of it can't be read.
  LOST
}
