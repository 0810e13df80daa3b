package dev.millrace.worker.cut;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.program.Segment;

/// Finds the positions in an input at which records begin, so that tasks receive whole records. A
/// record belongs to the *segment* (a task's byte range of the input) that contains its first byte.
/// The two tasks on either side of a cut find the same boundary independently.
@FunctionalInterface
public interface RecordBoundaries {
  RecordBoundaries LINES = (_, _) -> true;

  /// Whether a record begins with this line.
  ///
  /// @param line the start position of a line other than the first
  boolean recordBeginsAt(InputBytes input, long line);

  /// Records end with a line that begins with `text`.
  static RecordBoundaries afterLine(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return (input, line) -> input.startsWith(input.lineBefore(line), bytes);
  }

  /// Records begin with a line that begins with `text`.
  static RecordBoundaries beforeLine(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return (input, line) -> input.startsWith(line, bytes);
  }

  /// Returns the first line, from `line` on, at which a record can begin. By default, no line is
  /// skipped.
  default long skip(InputBytes input, long line) {
    return line;
  }

  /// Adjusts a segment that was cut by bytes so that it covers exactly the records that begin in
  /// it.
  default Segment alignToRecords(Segment segment, InputBytes input) {
    long end = segment.offset() + segment.lengthBytes();
    // The search stops at the segment's end, so that only one task reads through a huge record.
    // If no record begins in the segment, `from` equals `end` and the result is empty.
    long from = Math.min(end, next(input, segment.offset(), end));
    long to = from == end ? end : next(input, end, Long.MAX_VALUE);
    return new Segment(segment.input(), segment.label(), from, to - from);
  }

  /// Returns the first position at or after `position` where a record begins or the input ends. The
  /// search gives up at the first line that begins at or after `limit`, and returns its position.
  private long next(InputBytes input, long position, long limit) {
    if (position == 0 || input.endsAt(position)) {
      return position;
    }
    long line = skip(input, input.lineEnd(position - 1));
    while (line < limit && input.at(line) != InputBytes.END && !recordBeginsAt(input, line)) {
      line = input.lineEnd(line);
    }
    return line;
  }
}
