package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.util.Optional;

/// Checks that input is sorted, for `sort -c` and `sort -m`. It finds the first line of a segment
/// (one task's part of an input file) that sorts before its predecessor. With `-u`, a line that
/// equals its predecessor is also out of order. The segment's first line is compared with the last
/// line before the segment. Used by a single task.
///
/// The check reads the segment once, and keeps only two lines and one read buffer in memory.
final class OrderCheck {
  private static final int READ_BYTES = (int) ByteUnits.MIB;
  private static final int BACKWARD_READ_BYTES = (int) (64 * ByteUnits.KIB);

  /// The maximum number of bytes of a line that an error message shows.
  private static final int SHOWN_BYTES = 1000;

  /// The outcome of checking a segment.
  ///
  /// @param lines the number of the segment's lines that were checked
  /// @param outOfOrderLine the last line checked, if it is out of order
  record Result(long lines, Optional<String> outOfOrderLine) {}

  private final LineOrder order;
  private final SortLimits limits;
  private final PieceInput input;
  private final Segment segment;
  private byte[] memory = {};

  /// The offset, within the whole input file, of the next byte to read.
  private long position;

  // Indexes in `memory`: the start of the previous line, the start of the current line, and the end
  // of the bytes that have been read.
  private int previous;
  private int start;
  private int filled;

  OrderCheck(LineOrder order, SortLimits limits, PieceInput input, Segment segment) {
    this.order = order;
    this.limits = limits;
    this.input = input;
    this.segment = segment;
  }

  Result check(SortMemory sortMemory, TaskContext context) {
    if (segment.lengthBytes() == 0) {
      return new Result(0, Optional.empty());
    }
    long inputBytes = segment.offset() + segment.lengthBytes();
    int longest = (int) Math.min(limits.longestLineBytes(), inputBytes);
    // Make room for two lines with their terminators, the padding that `LineEnds` may read past the
    // last line, and one read.
    int neededBytes =
        2 * (longest + 1) + LineEnds.SPARE_BYTES + (int) Math.min(READ_BYTES, inputBytes);
    try (SortMemory.Grant grant = sortMemory.take(neededBytes, neededBytes, context)) {
      memory = grant.bytes();
      return check(lineBefore());
    }
  }

  /// Checks the lines from the input offset `from` to the end of the segment.
  private Result check(long from) {
    position = from;
    // If the first line read is the one before the segment, start at -1 so that it isn't counted.
    long lines = from == segment.offset() ? 0 : -1;
    boolean hasPreviousLine = false;
    for (int end = next(0); end >= 0; end = next(end + 1)) {
      lines++;
      if (hasPreviousLine && outOfOrder()) {
        int shown = Math.min(end - start, SHOWN_BYTES);
        return new Result(lines, Optional.of(new String(memory, start, shown, UTF_8)));
      }
      hasPreviousLine = true;
    }
    return new Result(lines, Optional.empty());
  }

  /// Compares the current line with the previous one. [LineOrder] encodes a line's sort keys as a
  /// sequence of 64-bit words, so the first word that differs decides. `END` means that no word
  /// differs, and equal lines are out of order only with `-u` (`unique`).
  private boolean outOfOrder() {
    int found = order.firstDifference(memory, previous, start, LineOrder.FIRST);
    if (found == LineOrder.END) {
      return order.unique();
    }
    return order.word(memory, previous, found) > order.word(memory, start, found);
  }

  /// Moves to the line that begins at `from` in memory.
  ///
  /// @return the index of the line's terminator, or -1 if there are no more lines
  private int next(int from) {
    previous = start;
    start = from;
    // The search returns `filled` if it finds no terminator. Then read more, and search only the
    // new bytes. `read` may move the lines, so the scanned length is kept relative to `start`.
    int at = order.ends().next(memory, start, filled);
    while (at == filled) {
      int scannedBytes = filled - start;
      if (!read()) {
        if (filled == start) {
          return -1;
        }
        memory[filled++] = order.ends().terminator(); // the last line may lack its terminator
      }
      at = order.ends().next(memory, start + scannedBytes, filled);
    }
    requireLength(at - start);
    return at;
  }

  /// Reads more input, first moving the previous and the current line to the front if space is
  /// short. Bytes before the segment are read with `readInput`, which doesn't count as progress.
  ///
  /// @return false at the end of the segment
  private boolean read() {
    long end = segment.offset() + segment.lengthBytes();
    if (position == end) {
      return false;
    }
    requireLength(filled - start);
    // Keep the padding free, and one more byte for a terminator that the last line may lack.
    int freeBytes = memory.length - LineEnds.SPARE_BYTES - 1 - filled;
    if (freeBytes < READ_BYTES && previous > 0) {
      System.arraycopy(memory, previous, memory, 0, filled - previous);
      filled -= previous;
      start -= previous;
      previous = 0;
      freeBytes = memory.length - LineEnds.SPARE_BYTES - 1 - filled;
    }
    boolean before = position < segment.offset();
    int maxLength =
        (int)
            Math.min(Math.min(freeBytes, READ_BYTES), (before ? segment.offset() : end) - position);
    int count =
        before
            ? input.readInput(segment, position, memory, filled, maxLength)
            : input.read(segment, position - segment.offset(), memory, filled, maxLength);
    position += count;
    filled += count;
    return count > 0;
  }

  private void requireLength(int length) {
    if (length > limits.longestLineBytes()) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "'%s': a line is longer than %s: split it, or use an instruction that does not process lines"
              .formatted(
                  Text.printable(segment.label()), ByteUnits.format(limits.longestLineBytes())));
    }
  }

  /// Returns the input offset of the line that precedes the segment, or 0 if the segment starts the
  /// input. It searches backwards for a line terminator, one buffer at a time.
  private long lineBefore() {
    // Skip the byte just before the segment, which is that line's own terminator.
    long to = segment.offset() - 1;
    byte[] step = new byte[BACKWARD_READ_BYTES];
    while (to > 0) {
      long from = Math.max(0, to - step.length);
      int length = (int) (to - from);
      for (int n = 0; n < length; ) {
        n += input.readInput(segment, from + n, step, n, length - n);
      }
      for (int i = length; i > 0; i--) {
        if (step[i - 1] == order.ends().terminator()) {
          return from + i;
        }
      }
      requireLength((int) Math.min(Integer.MAX_VALUE, segment.offset() - 1 - from));
      to = from;
    }
    return 0;
  }
}
