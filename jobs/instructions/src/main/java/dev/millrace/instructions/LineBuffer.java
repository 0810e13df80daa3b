package dev.millrace.instructions;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a *segment* (a contiguous range of one input file) as blocks of whole lines, with each
/// block in a single array. Either call [#forEach] to get one line at a time, or call [#begin] and
/// then [#next] for each block. Successive tasks on a worker reuse this object, one at a time. Not
/// thread-safe.
///
/// Reading is fastest in aligned steps of 1 MiB, so a read usually ends in the middle of a line.
/// That incomplete line is moved to the beginning of the array before the next read.
final class LineBuffer implements AutoCloseable {
  /// The maximum line length. A longer line would use other tasks' memory, because `grep` holds up
  /// to four copies of a line in each slot.
  static final int MAX_LINE_BYTES = (int) (8 * ByteUnits.MIB);

  private static final int READ_BYTES = (int) ByteUnits.MIB;

  /// Leaves space for an incomplete line of up to 64 KiB in front of a full read.
  private static final int DEFAULT_BUFFER_BYTES = READ_BYTES + (int) (64 * ByteUnits.KIB);

  private final TextBlock block = new TextBlock();
  private byte[] bytes = new byte[DEFAULT_BUFFER_BYTES];
  private @Nullable PieceInput input;
  private Optional<Segment> segment = Optional.empty();

  /// The number of bytes that have been read from the segment.
  private long position;

  /// The byte that ends a line. It is a line feed, unless [#forEach] was given another byte.
  private byte terminator = '\n';

  /// The end of the current block in `bytes`.
  private int end;

  /// The end of the valid data in `bytes`. The bytes from `end` up to here are an incomplete line.
  private int filled;

  @FunctionalInterface
  interface LineUse {
    /// Processes one line. Lines are passed in order.
    ///
    /// @param end the end of the line's text, excluding its terminator
    /// @param position the offset of the line's first byte in the segment
    void line(byte[] bytes, int start, int end, long position) throws IOException;
  }

  /// Processes all lines of a segment.
  ///
  /// @param ending the byte at the end of each line
  void forEach(PieceInput input, Segment segment, byte ending, LineUse consumer)
      throws IOException {
    begin(input, segment);
    terminator = ending;
    while (next()) {
      // The offset of `bytes[0]` in the segment.
      long blockPosition = position - filled;
      for (int start = 0; start < end; ) {
        int next = lineEnd(start);
        consumer.line(bytes, start, textEnd(next), blockPosition + start);
        start = next;
      }
    }
  }

  /// Starts at the segment's first byte.
  void begin(PieceInput input, Segment segment) {
    this.input = input;
    this.segment = Optional.of(segment);
    terminator = '\n';
    position = 0;
    end = 0;
    filled = 0;
    if (bytes.length > DEFAULT_BUFFER_BYTES) {
      bytes = new byte[DEFAULT_BUFFER_BYTES];
    }
  }

  /// Moves to the next block.
  ///
  /// @return false at the end of the segment
  /// @throws MillraceException BAD_INPUT for a line of more than [#MAX_LINE_BYTES]
  boolean next() {
    // Drop the current block, and move the incomplete line that follows it to the front.
    filled -= end;
    System.arraycopy(bytes, end, bytes, 0, filled);
    end = 0;
    while (true) {
      if (filled == bytes.length) {
        grow();
      }
      int count = read(Math.min(READ_BYTES, bytes.length - filled));
      if (count == 0) {
        end = filled; // the last line may have no line feed
        return filled > 0;
      }
      // End the block after the last line terminator in the new bytes, if there is one.
      for (int i = filled + count; i > filled; i--) {
        if (bytes[i - 1] == terminator) {
          end = i;
          break;
        }
      }
      filled += count;
      if (end > 0) {
        return true;
      }
    }
  }

  private int read(int length) {
    PieceInput source = input;
    if (source == null) {
      throw new IllegalStateException("bug: read before begin");
    }
    int count = source.read(segment.orElseThrow(), position, bytes, filled, length);
    position += count;
    return count;
  }

  private void grow() {
    if (bytes.length >= MAX_LINE_BYTES) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "'%s': a line is longer than %s: split the line, or use an instruction that does not read lines"
              .formatted(
                  Text.printable(segment.orElseThrow().label()), ByteUnits.format(MAX_LINE_BYTES)));
    }
    bytes = Arrays.copyOf(bytes, Math.min(2 * bytes.length, MAX_LINE_BYTES));
  }

  /// Returns the current block, whose lines must end with line feeds. The object is always the
  /// same.
  TextBlock block() {
    block.wrap(bytes, end);
    return block;
  }

  /// Returns the index just after the terminator of the line at `from`, or the end of the block if
  /// there is none.
  int lineEnd(int from) {
    for (int i = from; i < end; i++) {
      if (bytes[i] == terminator) {
        return i + 1;
      }
    }
    return end;
  }

  /// Returns the end of a line's text, excluding its terminator. The segment's last line may not
  /// have a terminator.
  ///
  /// @param after the result of [#lineEnd] for the line
  int textEnd(int after) {
    return bytes[after - 1] == terminator ? after - 1 : after;
  }

  @Override
  public void close() {
    bytes = new byte[0];
    block.wrap(bytes, 0);
  }
}
