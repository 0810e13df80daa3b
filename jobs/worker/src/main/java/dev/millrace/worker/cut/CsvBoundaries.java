package dev.millrace.worker.cut;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.Segment;

/// Finds the CSV row boundary near a point where an input is split between tasks, without reading
/// the input from its beginning. The difficulty is that a line feed may be inside a quoted cell.
///
/// Two scanners read a window of bytes that ends at the candidate line. One assumes that the window
/// starts inside quotes, and the other that it starts outside. If they end in the same state, the
/// boundary is certain. One ordinary closing quote in the window is enough to make them agree.
///
/// If they disagree, the window is enlarged. In a table without any quotes, they never agree. So
/// once the window has reached [#MAX_ROW_BYTES], a scanner is trusted if it alone has a plausible
/// reading: valid CSV that isn't all inside one quoted cell. Such a boundary is uncertain, and is
/// verified by the task whose range ends there ([RowCheck]). That task reads its rows from their
/// start, so it knows the true state.
final class CsvBoundaries {
  /// The longest row with line breaks in its cells that is guaranteed to be handled correctly.
  static final long MAX_ROW_BYTES = ByteUnits.MIB;

  private static final long FIRST_WINDOW_BYTES = 64 * ByteUnits.KIB;
  private static final int GROWTH = 16;

  /// The rows that begin in a segment.
  ///
  /// @param certain whether the segment's end is known to be a row boundary
  record Rows(Segment segment, boolean certain) {}

  private record Boundary(long position, boolean certain) {}

  private CsvBoundaries() {}

  /// Moves both ends of a segment (a task's byte range of one input) forward to row boundaries.
  ///
  /// @throws MillraceException BAD_INPUT when the boundaries contradict each other
  static Rows alignToRows(Segment segment, InputBytes input) {
    long from = nextBoundary(input, segment.offset()).position();
    Boundary to = nextBoundary(input, segment.offset() + segment.lengthBytes());
    if (to.position() < from) {
      throw rowBoundaryError(input.label(), to.position());
    }
    return new Rows(
        new Segment(segment.input(), segment.label(), from, to.position() - from), to.certain());
  }

  static MillraceException rowBoundaryError(String label, long position) {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "%s: at byte %s a row of CSV is longer than %s, or a quote is not closed: add --split whole, or --split lines if each line is a row"
            .formatted(
                label.isEmpty() ? "input" : "'" + Text.printable(label) + "'",
                position,
                ByteUnits.format(MAX_ROW_BYTES)));
  }

  /// Returns the first row boundary at or after `position`. The *candidate line* is the first line
  /// that begins there or later. It begins a row unless the line feed before it is inside quotes.
  private static Boundary nextBoundary(InputBytes input, long position) {
    if (position == 0 || input.endsAt(position)) {
      return new Boundary(position, true);
    }
    long line = input.lineEnd(position - 1);
    if (input.at(line) == InputBytes.END) {
      return new Boundary(line, true);
    }
    for (long window = FIRST_WINDOW_BYTES; window < line; window *= GROWTH) {
      long from = line - window;
      // A scan can't start at a quote or a space, because their meaning depends on earlier bytes.
      while (input.at(from) == '"' || input.at(from) == ' ') {
        from++;
      }
      CsvScanner inside = CsvScanner.midRow(true);
      CsvScanner outside = CsvScanner.midRow(false);
      input.scan(
          from,
          line,
          (bytes, n) -> {
            inside.scan(bytes, n);
            outside.scan(bytes, n);
          });
      if (inside.quoted() == outside.quoted()) {
        return rowFrom(input, line, inside, true);
      }
      if (window >= MAX_ROW_BYTES && inside.plausible() != outside.plausible()) {
        return rowFrom(input, line, inside.plausible() ? inside : outside, false);
      }
    }
    // The window would reach the start of the input, where the state is known.
    CsvScanner fromStart = CsvScanner.atRowStart();
    input.scan(0, line, fromStart::scan);
    return rowFrom(input, line, fromStart, true);
  }

  /// Returns the first row boundary at or after the line that begins at `line`.
  ///
  /// @param scanner a scanner that has read up to `line`
  private static Boundary rowFrom(
      InputBytes input, long line, CsvScanner scanner, boolean certain) {
    if (!scanner.quoted()) {
      return new Boundary(line, certain);
    }
    for (long at = line; at < line + MAX_ROW_BYTES; at++) {
      int next = input.at(at);
      if (next == InputBytes.END) {
        return new Boundary(at, true);
      }
      if (scanner.step((byte) next)) {
        return new Boundary(at + 1, certain);
      }
    }
    // The row doesn't end within the limit, so the open quote is probably a stray one. Cut at the
    // line after all, and leave it to `RowCheck` to verify the boundary.
    return new Boundary(line, false);
  }
}
