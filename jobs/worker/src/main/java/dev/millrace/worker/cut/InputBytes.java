package dev.millrace.worker.cut;

import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import java.io.ByteArrayOutputStream;
import java.util.function.ObjIntConsumer;

/// Provides random access to the bytes and lines of one whole input file, for finding record
/// boundaries. It caches one frame (the unit in which stored data is read) in a buffer that nothing
/// else may use in the meantime. Its reads don't count as task progress. Not thread-safe.
public final class InputBytes {
  /// What [#at] returns after the last byte.
  static final int END = -1;

  private final PieceInput input;
  private final Segment segment;
  private final byte[] buffer;

  /// The position in the input of the buffer's first byte.
  private long start;

  /// The number of valid bytes in the buffer.
  private int filled;

  /// @param input reads the job's input files for this task
  /// @param segment any part of the file to read. It only identifies the file: all positions count
  ///   from the start of the file, and may lie outside the segment
  /// @param buffer must be large enough for at least one frame
  public InputBytes(PieceInput input, Segment segment, byte[] buffer) {
    this.input = input;
    this.segment = segment;
    this.buffer = buffer;
  }

  /// Returns the input's index among the job's inputs.
  int inputIndex() {
    return segment.input();
  }

  /// Returns the name under which the input appears in results.
  String label() {
    return segment.label();
  }

  /// The byte as 0 to 255, or [#END].
  int at(long position) {
    return load(position) ? buffer[(int) (position - start)] & 0xff : END;
  }

  /// Whether a position is at or past the end of the input. Reads no data.
  boolean endsAt(long position) {
    return position >= sizeBytes();
  }

  long sizeBytes() {
    return input.inputBytes(segment);
  }

  /// Copies up to `length` bytes, and fewer at the end of the input.
  byte[] copy(long from, int length) {
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    while (copy.size() < length && load(from + copy.size())) {
      int index = (int) (from + copy.size() - start);
      copy.write(buffer, index, Math.min(length - copy.size(), filled - index));
    }
    return copy.toByteArray();
  }

  boolean startsWith(long position, byte[] text) {
    for (int i = 0; i < text.length; i++) {
      if (at(position + i) != (text[i] & 0xff)) {
        return false;
      }
    }
    return true;
  }

  /// The position after the next `value`, or the end of the input.
  long positionAfter(char value, long from) {
    long position = from;
    while (load(position)) {
      int found = ByteSearch.indexOf(buffer, (int) (position - start), filled, value);
      if (found < filled) {
        return start + found + 1;
      }
      position = start + filled;
    }
    return position;
  }

  /// Returns the position just after the line feed of the line that contains `position`.
  long lineEnd(long position) {
    return positionAfter('\n', position);
  }

  /// Returns the position at which the previous line begins, or 0 if there is no previous line.
  ///
  /// @param line the position at which a line begins
  long lineBefore(long line) {
    long position = line - 1;
    while (position > 0 && at(position - 1) != '\n') {
      position--;
    }
    return Math.max(0, position);
  }

  /// Passes a range of the input to `use` in blocks, each with its length.
  void scan(long from, long to, ObjIntConsumer<byte[]> use) {
    // The blocks overwrite the buffer, so forget the cached frame.
    filled = 0;
    for (long position = from; position < to; ) {
      int n =
          input.readInput(
              segment, position, buffer, 0, (int) Math.min(buffer.length, to - position));
      Check.that(n > 0, "the input ends at %d, before %d", position, to);
      use.accept(buffer, n);
      position += n;
    }
  }

  private boolean isBuffered(long position) {
    return position >= start && position < start + filled;
  }

  /// Makes sure that the buffer holds the byte at `position`. Returns false if the input ends
  /// before that byte.
  private boolean load(long position) {
    if (isBuffered(position)) {
      return true;
    }
    long frameStart = position - position % Limits.FRAME_BYTES;
    if (frameStart != start) {
      start = frameStart;
      filled = 0;
    }
    while (!isBuffered(position)) {
      int n = input.readInput(segment, start + filled, buffer, filled, Limits.FRAME_BYTES - filled);
      if (n == 0) {
        return false;
      }
      filled += n;
    }
    return true;
  }
}
