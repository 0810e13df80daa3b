package dev.millrace.tables;

import dev.millrace.base.Text;

/// Counts the occurrences of something in a table, and remembers the first for use in messages. Not
/// thread-safe.
public final class Occurrences {
  private long count;
  private String text = "";
  private long line;

  public void add(long lineNumber, String seen) {
    if (count++ == 0) {
      text = Text.printable(seen, 80);
      line = lineNumber;
    }
  }

  public long count() {
    return count;
  }

  public String first() {
    return text;
  }

  /// A phrase that quotes the first occurrence and its line number.
  public String describeFirst() {
    return describe(line, text);
  }

  /// A phrase that quotes a cell.
  ///
  /// @param line 0 if the file has no lines to point to
  public static String describe(long line, String cell) {
    return (line == 0 ? "it" : "line " + line) + " has '" + cell + "'";
  }
}
