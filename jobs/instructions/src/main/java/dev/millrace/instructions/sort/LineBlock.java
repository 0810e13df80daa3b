package dev.millrace.instructions.sort;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import java.util.Iterator;
import java.util.Optional;

/// Reads a sort task's input in blocks of lines that can be sorted in memory. Each block is as
/// large as possible: the lines and their [Entries] fill the memory, whatever the lines' length.
/// Every line ends with the terminator of [LineEnds], which is added if an input's last line lacks
/// it. Used by a single task.
///
/// One array holds both the lines, from its start, and an index entry for each line, from its end:
///
/// ```
/// | lines with an entry | read, but no entry yet | free | entries |
/// 0                indexedBytes                filled
/// ```
final class LineBlock {
  private static final int READ_BYTES = (int) ByteUnits.MIB;

  private final byte[] memory;
  private final Entries entries;
  private final LineOrder order;
  private final int maxLineBytes;
  private final PieceInput input;

  /// The unread parts of the task's input. Each *segment* comes from one input file.
  private final Iterator<Segment> segments;

  private Optional<Segment> segment = Optional.empty();
  private long position; // the offset in `segment` of the next byte to read
  private int indexedBytes; // the index after the last line that has an entry
  private int filled; // the number of input bytes in `memory`, including those without an entry

  /// @param memory an array of at least [SortLimits#minBlockBytes]
  LineBlock(byte[] memory, LineOrder order, int maxLineBytes, PieceInput input) {
    this.memory = memory;
    this.entries = new Entries(memory);
    this.order = order;
    this.maxLineBytes = maxLineBytes;
    this.input = input;
    this.segments = input.segments().iterator();
  }

  /// Returns the entries for this block's lines. They share one array with the lines, and grow
  /// backwards from its end. Each entry holds a line's start offset and the first 64 bits of the
  /// line's sort key.
  Entries entries() {
    return entries;
  }

  /// The size of all lines of this block.
  int sizeBytes() {
    return indexedBytes;
  }

  /// Moves to the next block.
  ///
  /// @return false when there is none
  /// @throws MillraceException BAD_INPUT for a line that is too long
  boolean next() {
    // The bytes that were read but got no entry belong to the new block. Move them to the front.
    filled -= indexedBytes;
    System.arraycopy(memory, indexedBytes, memory, 0, filled);
    indexedBytes = 0;
    entries.clear();
    while (indexLines()) {
      if (filled - indexedBytes > maxLineBytes) {
        throw tooLong();
      }
      // Leave space for one more entry, and one byte for a line terminator that may be missing.
      int freeBytes = entries.lineCapacityWithOneMoreEntry() - filled - 1;
      if (freeBytes <= 0) {
        return true;
      }
      // A count of 0 means the end of a segment. If its last line is unfinished, terminate it.
      // Otherwise move to the next segment.
      int count = read(Math.min(freeBytes, READ_BYTES));
      if (count > 0) {
        filled += count;
      } else if (filled > indexedBytes) {
        memory[filled++] = order.ends().terminator();
      } else if (!nextSegment()) {
        return entries.count() > 0;
      }
    }
    return true;
  }

  /// Creates entries for the lines in memory.
  ///
  /// @return false when there is no room for another
  private boolean indexLines() {
    while (indexedBytes < filled) {
      int end = order.ends().next(memory, indexedBytes, filled);
      if (end - indexedBytes > maxLineBytes) {
        throw tooLong();
      }
      // No terminator was found, so the rest of this line has yet to be read.
      if (end == filled) {
        return true;
      }
      if (entries.lineCapacityWithOneMoreEntry() < filled) {
        return false;
      }
      // The line's first `word` is the first 64 bits of its sort key.
      entries.add(order.word(memory, indexedBytes, LineOrder.FIRST), indexedBytes);
      indexedBytes = end + 1;
    }
    return true;
  }

  private int read(int length) {
    if (segment.isEmpty()) {
      return 0;
    }
    int count = input.read(segment.get(), position, memory, filled, length);
    position += count;
    return count;
  }

  private boolean nextSegment() {
    if (!segments.hasNext()) {
      return false;
    }
    segment = Optional.of(segments.next());
    position = 0;
    return true;
  }

  private MillraceException tooLong() {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "'%s': a line is longer than %s: split it, or use an instruction that does not process lines"
            .formatted(
                Text.printable(segment.orElseThrow().label()), ByteUnits.format(maxLineBytes)));
  }
}
