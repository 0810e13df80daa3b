package dev.millrace.tables;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads CSV (RFC 4180) with any separator and any line endings. Spaces around a cell are removed.
/// If the separator is a space, any run of spaces and tabs counts as one separator.
///
/// A quoted cell may span lines. If its closing quote isn't found within the limits on lines and
/// characters ([Rows.Bounds]), the first line becomes a row with one cell, and the following lines
/// are read normally. One damaged line therefore doesn't affect any other.
final class TextRows implements Rows {
  /// A line that was read ahead while looking for a closing quote, with the line ending that
  /// precedes it.
  private record Ahead(String lineEnd, String line) {}

  private final Reader reader;
  private final Function<IOException, RuntimeException> readError;
  private final char separator;
  private final Bounds bounds;
  private final char[] buffer = new char[1 << 14];
  private final List<Ahead> ahead = new ArrayList<>();

  /// Collects the line that is being read, which may span several fills of `buffer`.
  private final StringBuilder partial = new StringBuilder();

  private int bufferPosition;
  private int bufferLimit;

  /// Whether the last line ended with `\r`, so that a following `\n` belongs to that line ending.
  private boolean afterCarriageReturn;

  /// The line ending that came before the line that `readLine` last returned.
  private String lineEnd = "\n";

  private long lines;

  /// @param readError creates the exception to throw when `reader` fails
  TextRows(
      Reader reader,
      Function<IOException, RuntimeException> readError,
      char separator,
      Bounds bounds) {
    this.bounds = bounds;
    this.readError = readError;
    this.reader = reader;
    this.separator = separator;
  }

  @Override
  public @Nullable Line next() {
    String first = ahead.isEmpty() ? readLine() : ahead.removeFirst().line();
    if (first == null) {
      return null;
    }
    // In files that were joined by `cat`, each later file begins with the character U+FEFF.
    first = first.startsWith("\uFEFF") ? first.substring(1) : first;
    long number = ++lines;
    // An overlong line becomes a row with one cell. A line without quotes is split later, if its
    // cells are needed.
    if (first.length() >= bounds.chars()) {
      return new Line(number, List.of(first), first);
    }
    if (first.indexOf('"') < 0) {
      return new Line(number, first, separator);
    }
    List<String> cells = new ArrayList<>();
    End end = scan(first, separator, cells);
    if (end == End.WHOLE) {
      return Line.of(number, cells, first);
    }
    // If a quote is still open, append further lines until it closes or a limit is reached. They
    // stay in `ahead`, so that they can be read as rows of their own if this row is damaged.
    var text = new StringBuilder(first);
    int extraLines = 0;
    while (end == End.IN_QUOTES
        && extraLines < bounds.lines() - 1
        && text.length() < bounds.chars()
        && readAheadTo(extraLines)) {
      Ahead next = ahead.get(extraLines++);
      text.append(next.lineEnd()).append(next.line());
      // The new line starts inside a quoted cell. Prefixing a quote lets it be scanned on its own,
      // instead of rescanning the whole row for each line.
      end = scan('"' + next.line(), separator, new ArrayList<>());
    }
    cells.clear();
    if (end != End.WHOLE || scan(text.toString(), separator, cells) != End.WHOLE) {
      return new Line(number, List.of(first), first);
    }
    ahead.subList(0, extraLines).clear();
    lines += extraLines;
    return Line.of(number, cells, text.toString());
  }

  /// Makes sure that `ahead` has a line at `index`. Returns false at the end of the file.
  private boolean readAheadTo(int index) {
    if (index == ahead.size()) {
      String line = readLine();
      if (line == null) {
        return false;
      }
      ahead.add(new Ahead(lineEnd, line));
    }
    return true;
  }

  /// The cells of a row that has no quotes.
  static List<String> splitPlain(String row, char separator) {
    return separator == ' '
        ? Objects.requireNonNull(split(row, separator))
        : new PlainCells(row, separator);
  }

  /// Splits a row into trimmed cells. Returns null if a quote is not closed, or if text follows a
  /// closing quote.
  static @Nullable List<String> split(String row, char separator) {
    List<String> cells = new ArrayList<>();
    if (scan(row, separator, cells) != End.WHOLE) {
      return null;
    }
    cells.replaceAll(Rows::trim);
    return cells;
  }

  /// The state in which the scan of a row ends.
  private enum End {
    /// The row is complete and valid.
    WHOLE,
    /// A quoted cell is still open.
    IN_QUOTES,
    /// Text follows a closing quote.
    DAMAGED
  }

  /// Splits a row into `cells`, without trimming them.
  private static End scan(String rawRow, char separator, List<String> cells) {
    String row = separator == ' ' ? rawRow.strip().replace('\t', ' ') : rawRow;
    // A cell runs from `at` to `end`, and `start` is its first character that isn't a space. In a
    // quoted cell, `close` is the closing quote, and the search for the separator begins there.
    for (int at = 0; at <= row.length(); ) {
      int start = at;
      while (start < row.length() && row.charAt(start) == ' ') {
        start++;
      }
      boolean quoted = start < row.length() && row.charAt(start) == '"';
      int close = quoted ? closingQuote(row, start + 1) : start;
      if (close < 0) {
        return End.IN_QUOTES;
      }
      int end = row.indexOf(separator, close);
      end = end < 0 ? row.length() : end;
      if (quoted && !row.substring(close + 1, end).isBlank()) {
        return End.DAMAGED;
      }
      cells.add(
          quoted
              ? row.substring(start + 1, close).replace("\"\"", "\"")
              : row.substring(separator == ' ' ? start : at, end));
      at = end + 1;
    }
    return End.WHOLE;
  }

  /// Returns the index of the next quote that isn't doubled (`""`), or -1 if there is none.
  private static int closingQuote(String row, int start) {
    int at = row.indexOf('"', start);
    while (at >= 0 && row.startsWith("\"\"", at)) {
      at = row.indexOf('"', at + 2);
    }
    return at;
  }

  /// Reads the next line, truncated to the limit on characters, and sets [#lineEnd] to the previous
  /// line's ending.
  private @Nullable String readLine() {
    partial.setLength(0);
    lineEnd = afterCarriageReturn ? "\r" : "\n";
    while (bufferPosition < bufferLimit || fill()) {
      if (afterCarriageReturn && buffer[bufferPosition] == '\n') {
        lineEnd = "\r\n";
        bufferPosition++;
      }
      afterCarriageReturn = false;
      int end = bufferPosition;
      while (end < bufferLimit && buffer[end] != '\n' && buffer[end] != '\r') {
        end++;
      }
      // Fast path: the whole line is in the buffer.
      if (end < bufferLimit && partial.isEmpty()) {
        String line = new String(buffer, bufferPosition, end - bufferPosition);
        afterCarriageReturn = buffer[end] == '\r';
        bufferPosition = end + 1;
        return line;
      }
      // Otherwise collect the line in `partial`, dropping any characters beyond the limit.
      partial.append(
          buffer,
          bufferPosition,
          Math.min(end - bufferPosition, bounds.chars() - partial.length()));
      bufferPosition = Math.min(end + 1, bufferLimit);
      if (end < bufferLimit) {
        afterCarriageReturn = buffer[end] == '\r';
        return partial.toString();
      }
    }
    return partial.isEmpty() ? null : partial.toString();
  }

  private boolean fill() {
    try {
      bufferPosition = 0;
      bufferLimit = Math.max(0, reader.read(buffer));
      return bufferLimit > 0;
    } catch (IOException e) {
      throw readError.apply(e);
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
