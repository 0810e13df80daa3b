package dev.millrace.worker.cut;

/// Tracks whether a position in a CSV file (RFC 4180) is inside quotes, to distinguish the end of a
/// row from a line break in a cell. Not thread-safe.
///
/// Commas, semicolons, tabs and `|` all count as cell separators. The scanner doesn't need to know
/// which one a file uses, because in valid CSV an opening quote always comes at the start of a
/// cell. A quote in the middle of a cell is an ordinary character, as in Python's `csv` module.
/// Spaces may precede an opening quote, as with that module's `skipinitialspace` option.
///
/// For example, in `1,"a\nb"\n` the first line feed is inside quotes, so only the second ends the
/// row. In `1,5" disk\n` the quote is in the middle of a cell and opens nothing, so the line feed
/// ends the row.
final class CsvScanner {
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private enum State {
    /// At the start of a cell, possibly after spaces. A quote here opens a quoted cell.
    CELL_START,

    /// In an unquoted cell.
    PLAIN,

    QUOTED,

    /// Just after a quote in a quoted cell. That quote closes the cell, unless another one follows:
    /// `""` is an escaped quote.
    CLOSED
  }

  private State state;
  private boolean malformed;

  /// Whether any byte other than a quote has been read outside a quoted cell.
  private boolean wasOutside;

  /// How many bytes of a leading byte order mark have been skipped. It is set to the mark's full
  /// length once the scanner has stopped looking for one.
  private int markBytes = BYTE_ORDER_MARK.length;

  private CsvScanner(State state) {
    this.state = state;
  }

  /// Creates a scanner at the beginning of a row, which may have a byte order mark.
  static CsvScanner atRowStart() {
    CsvScanner scanner = new CsvScanner(State.CELL_START);
    scanner.markBytes = 0;
    return scanner;
  }

  /// Creates a scanner in the middle of a row. The next byte must not be a quote or a space,
  /// because their meaning depends on the bytes before them.
  ///
  /// @param quoted whether to assume that the position is inside a quoted cell
  static CsvScanner midRow(boolean quoted) {
    return new CsvScanner(quoted ? State.QUOTED : State.PLAIN);
  }

  boolean quoted() {
    return state == State.QUOTED;
  }

  /// Whether the input was invalid, because other text has followed a closing quote.
  boolean malformed() {
    return malformed;
  }

  /// Whether the scanned bytes were valid CSV, and weren't all inside one quoted cell. A caller
  /// that starts in the middle of a file doesn't know whether it is inside quotes. It runs one
  /// [#midRow] scanner for each possibility, and can use this to choose between them.
  boolean plausible() {
    return wasOutside && !malformed;
  }

  /// Consumes a block of bytes. This is faster than calling [#step] for each, because it jumps from
  /// quote to quote, but it doesn't report where rows end.
  void scan(byte[] bytes, int length) {
    int at = 0;
    while (at < length && markBytes < BYTE_ORDER_MARK.length) {
      step(bytes[at++]);
    }
    while (at < length) {
      int quote = ByteSearch.indexOf(bytes, at, length, '"');
      // `quote` is `length` if there is none. Of the bytes from `at` up to there, only two affect
      // the state. The first shows whether a preceding closing quote is followed by a separator, as
      // it must be. The last that isn't a space shows whether the next quote starts a cell.
      if (quote > at) {
        int last = quote - 1;
        while (last > at && bytes[last] == ' ') {
          last--;
        }
        step(bytes[at]);
        step(bytes[last]);
      }
      if (quote < length) {
        step(bytes[quote]);
      }
      at = quote + 1;
    }
  }

  /// Consumes one byte.
  ///
  /// @return whether the byte ends a row
  boolean step(byte next) {
    if (markBytes < BYTE_ORDER_MARK.length) {
      if (next == BYTE_ORDER_MARK[markBytes++]) {
        return false;
      }
      markBytes = BYTE_ORDER_MARK.length;
    }
    if (next == '"') {
      state =
          switch (state) {
            case CELL_START, CLOSED -> State.QUOTED;
            case PLAIN -> State.PLAIN;
            case QUOTED -> State.CLOSED;
          };
      return false;
    }
    if (state == State.QUOTED) {
      return false;
    }
    boolean separates =
        next == ',' || next == '\n' || next == ';' || next == '\t' || next == '|' || next == '\r';
    malformed |= state == State.CLOSED && !separates;
    wasOutside = true;
    state =
        separates || (next == ' ' && state == State.CELL_START) ? State.CELL_START : State.PLAIN;
    return next == '\n';
  }
}
