package dev.millrace.tables;

import dev.millrace.base.Text;

/// Thrown when a table file, such as a recording of vital signs, can't be read or analysed. In an
/// analysis, only that recording fails, and its report shows the message. A query fails as a whole.
public final class UnreadableTableException extends RuntimeException {
  /// Builds the message from the three parts, separated by colons.
  ///
  /// @param what the file, or the location in it
  public UnreadableTableException(String what, String why, String remedy) {
    super(Text.printable(what + ": " + why + ": " + remedy, 1000));
  }
}
