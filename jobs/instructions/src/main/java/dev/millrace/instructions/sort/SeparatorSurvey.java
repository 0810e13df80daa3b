package dev.millrace.instructions.sort;

/// Counts the lines of a map command's output that lack the separator between key and value, to
/// detect that the command probably uses a different separator. One instance serves one task. Not
/// thread-safe.
final class SeparatorSurvey {
  private final byte separator;
  private long lines;
  private long withoutSeparator;
  private long withOtherSeparator;

  SeparatorSurvey(byte separator) {
    this.separator = separator;
  }

  /// Counts `count` copies of the line at `start`, which ends with a line feed.
  void add(byte[] bytes, int start, int count) {
    lines += bytes[start] == '\n' ? 0 : count;
    // Count the fields between other common separators, unless the real separator turns up.
    int fields = 0;
    boolean inField = false;
    for (int at = start; bytes[at] != '\n'; at++) {
      byte next = bytes[at];
      if (next == separator) {
        return;
      }
      boolean text =
          next != ' ' && next != ',' && next != ';' && next != '|' && next != '\t' && next != '\r';
      fields += text && !inField ? 1 : 0;
      inField = text;
    }
    withoutSeparator += count;
    withOtherSeparator += fields > 1 ? count : 0;
  }

  boolean allSeparated() {
    return withoutSeparator == 0;
  }

  /// Whether most nonempty lines have several fields but lack the separator. A few such lines are
  /// normal: a list of words may include `1,000`.
  boolean suggestsOtherSeparator() {
    return 2 * withOtherSeparator > lines;
  }
}
