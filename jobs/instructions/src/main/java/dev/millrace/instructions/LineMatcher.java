package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;

/// Finds the lines that match grep's pattern in a [TextBlock]. Not thread-safe.
///
/// Searching for a literal string is many times faster than matching a regular expression. When
/// every match must contain a certain string, the expression is therefore tried only on lines that
/// contain it.
final class LineMatcher {
  private final LineSearch search;
  private final TextBlock block;
  private final LinePattern.Finder finder;

  /// The block's bytes as characters, for finding candidates. In lower case when case is ignored.
  private String text = "";

  LineMatcher(LineSearch search, TextBlock block) {
    this.search = search;
    this.block = block;
    this.finder = search.pattern().finder();
  }

  /// Must be called whenever the block has new lines.
  void newBlock() {
    search.literal().ifPresent(_ -> text = characters());
  }

  private String characters() {
    if (!search.ignoreCase()) {
      return new String(block.bytes(), 0, block.end(), ISO_8859_1);
    }
    byte[] lower = new byte[block.end()];
    byte[] bytes = block.bytes();
    for (int i = 0; i < lower.length; i++) {
      byte b = bytes[i];
      lower[i] = (byte) (b >= 'A' && b <= 'Z' ? b + ('a' - 'A') : b);
    }
    return new String(lower, ISO_8859_1);
  }

  /// The start of the first matching line at or after `from`, or the end of the block. A line must
  /// start at `from`.
  int nextMatchingLine(int from) {
    int start = from;
    while (start < block.end()) {
      if (search.literal().isPresent()) {
        int found = text.indexOf(search.literal().get(), start);
        if (found < 0) {
          return block.end();
        }
        start = block.lineStart(found, start);
      }
      if (search.literalIsSufficient() || matches(start)) {
        return start;
      }
      start = block.lineEnd(start);
    }
    return block.end();
  }

  private boolean matches(int start) {
    return finder.matches(block.bytes(), start, block.textEnd(block.lineEnd(start)));
  }

  /// Passes each non-empty match in the line at `start` to `use`, following the leftmost-longest
  /// rule.
  void forEachMatch(int start, LinePattern.PartUse use) throws IOException {
    finder.forEachMatch(block.bytes(), start, block.textEnd(block.lineEnd(start)), use);
  }
}
