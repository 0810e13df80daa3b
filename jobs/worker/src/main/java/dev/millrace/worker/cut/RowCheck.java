package dev.millrace.worker.cut;

import dev.millrace.program.Segment;

/// Verifies that a task's range of a CSV file ends on a row boundary and not inside a quoted cell,
/// using the bytes that are sent to the command anyway. Not thread-safe.
public final class RowCheck {
  private final CsvScanner scanner = CsvScanner.atRowStart();
  private final Segment segment;
  private final boolean guessed;

  /// @param guessed whether the input was only guessed to be CSV. In that case, a quote that is
  ///   still open at the end of the segment is an error only if a valid closing quote follows
  ///   later. Otherwise it is taken for an ordinary character
  RowCheck(Segment segment, boolean guessed) {
    this.segment = segment;
    this.guessed = guessed;
  }

  /// Scans the next bytes of the range.
  public void scan(byte[] bytes, int length) {
    scanner.scan(bytes, length);
  }

  /// Ends the segment.
  ///
  /// @throws MillraceException BAD_INPUT when the segment ends within a cell
  public void end(InputBytes input) {
    long end = segment.offset() + segment.lengthBytes();
    if (scanner.quoted() && (!guessed || isClosedAfter(input, end))) {
      throw CsvBoundaries.rowBoundaryError(segment.label(), end);
    }
  }

  /// Whether a quoted cell that is open at `position` is properly closed later. The closing quote
  /// must be followed by a separator, a line break or the end of the input.
  private static boolean isClosedAfter(InputBytes input, long position) {
    long after = input.positionAfter('"', position);
    // Skip doubled quotes, which stand for a quote inside the cell.
    while (input.at(after) == '"') {
      after = input.positionAfter('"', after + 1);
    }
    int next = input.at(after);
    // The search also stops at the end of the input if it finds no quote, so check that it did.
    if (next == InputBytes.END) {
      return input.at(after - 1) == '"';
    }
    // Ask a scanner that starts inside a quoted cell whether `next` may follow a closing quote.
    CsvScanner cell = CsvScanner.midRow(true);
    cell.scan(new byte[] {'"', (byte) next}, 2);
    return !cell.malformed();
  }
}
