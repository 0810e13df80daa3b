package dev.millrace.instructions;

import java.io.IOException;

/// A compiled regular expression for matching lines. Immutable and thread-safe.
interface LinePattern {
  /// Returns a new matcher for this expression. The matcher is not thread-safe.
  Finder finder();

  /// Matches lines with one expression.
  interface Finder {
    /// Whether any part of the line matches.
    ///
    /// @param end the end of the line's text, excluding its line feed
    boolean matches(byte[] bytes, int start, int end);

    /// Passes each non-empty match in the line to `use`, following the leftmost-longest rule.
    void forEachMatch(byte[] bytes, int start, int end, PartUse use) throws IOException;
  }

  /// Receives each matching part of a line.
  @FunctionalInterface
  interface PartUse {
    void part(int start, int end) throws IOException;
  }
}
