package dev.millrace.backup.format;

/// The state in which a file of a backup was found, from the best to the worst.
public enum Integrity {
  INTACT,
  /// The file is damaged or missing, but can be fully recovered from its parity or its second copy.
  CORRECTED,
  /// The file is missing, or some of the bytes that were read are wrong.
  LOST,
  /// The target reports a read error for part of the file, so its state is unknown.
  UNREADABLE;

  Integrity worse(Integrity other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /// Returns whether the file's complete content is available.
  public boolean contentAvailable() {
    return this == INTACT || this == CORRECTED;
  }
}
