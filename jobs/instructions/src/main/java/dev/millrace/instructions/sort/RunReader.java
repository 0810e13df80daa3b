package dev.millrace.instructions.sort;

import dev.millrace.base.Check;
import dev.millrace.base.Limits;
import dev.millrace.program.StageInput;
import java.util.List;

/// Reads a *run*, a sequence of sorted lines that the previous stage of a sort job wrote, one line
/// at a time. A run consists of one or more slices of that stage's task outputs. Used by a single
/// task.
///
/// The reader's buffer is a region of an array, `memory`, that it may share with other readers. The
/// caller reads the current line directly from there, between [#start] and [#end]. The previous
/// line stays in the buffer too, so that the two can be compared.
final class RunReader {
  /// A range of bytes in the output of one task of the previous stage.
  record Slice(int task, long from, long to) {
    long sizeBytes() {
      return to - from;
    }
  }

  private final StageInput input;
  private final LineEnds ends;
  private final byte[] memory;
  private final int memoryFrom;
  private final int memoryTo;
  private List<Slice> slices = List.of();

  /// The index in `slices` of the slice that is being read.
  private int slice;

  /// The offset of the next byte to read, in the output of that slice's task.
  private long position;

  private int maxReadBytes;

  // The remaining fields are indexes into `memory`. The previous line is at `previous..start`, the
  // current line at `start..end`, and the bytes that have been read ahead at `end..filled`.
  private int filled;
  private int previous;
  private int start;
  private int end;

  /// @param input the outputs of the previous stage's tasks
  /// @param ends finds the line terminators
  /// @param memoryFrom the start of the region of `memory` that this reader may use
  /// @param memoryTo the end of that region. At least [LineEnds#SPARE_BYTES] of the array must
  ///   follow it, because the search for a terminator can read past the end
  RunReader(StageInput input, LineEnds ends, byte[] memory, int memoryFrom, int memoryTo) {
    this.input = input;
    this.ends = ends;
    this.memory = memory;
    this.memoryFrom = memoryFrom;
    this.memoryTo = memoryTo;
  }

  /// Positions the reader before the first line of the given slices.
  ///
  /// @param maxReadBytes the maximum size of one read
  void begin(List<Slice> slices, int maxReadBytes) {
    this.slices = slices;
    this.maxReadBytes = maxReadBytes;
    slice = 0;
    position = slices.isEmpty() ? 0 : slices.getFirst().from();
    filled = memoryFrom;
    previous = memoryFrom;
    start = memoryFrom;
    end = memoryFrom;
  }

  /// Moves to the next line.
  ///
  /// @return false if there are no more lines, in which case `previousStart()` refers to the last
  ///   line
  boolean next() {
    previous = start;
    start = end;
    int at = ends.next(memory, start, filled);
    // `ends.next` returns `filled` if it finds no line end. In that case read more, and resume the
    // search where it stopped. Reading may move the buffered bytes, so count from `start`.
    while (at == filled) {
      int scannedBytes = filled - start;
      if (!read()) {
        Check.that(start == filled, "a run ends within a line");
        return false;
      }
      at = ends.next(memory, start + scannedBytes, filled);
    }
    end = at + 1;
    return true;
  }

  /// The start of the current line in memory.
  int start() {
    return start;
  }

  /// The index after the byte that ends the current line.
  int end() {
    return end;
  }

  /// The start of the previous line in memory; the same as [#start] for the first line.
  int previousStart() {
    return previous;
  }

  /// Returns the offset of the current line in the task's output. Valid only if the reader has a
  /// single slice.
  long position() {
    // The field `position` corresponds to `filled`, so go back by the bytes buffered since `start`.
    return position - (filled - start);
  }

  /// Appends more bytes at `filled`. Returns false if all slices have been read.
  private boolean read() {
    // Move past any slices that are empty or have been read completely.
    while (slice < slices.size() && position == slices.get(slice).to()) {
      slice++;
      position = slice < slices.size() ? slices.get(slice).from() : position;
    }
    if (slice == slices.size()) {
      return false;
    }
    compactBuffer();
    Slice current = slices.get(slice);
    int count =
        input.read(
            current.task(), position, memory, filled, nextReadBytes(current.to() - position));
    Check.that(count > 0, "task %d wrote less than it said", current.task());
    position += count;
    filled += count;
    return true;
  }

  /// Moves the lines that are still needed to the front if a read would not fit after them.
  private void compactBuffer() {
    int unused = previous - memoryFrom;
    if (unused > 0 && memoryTo - filled < maxReadBytes) {
      System.arraycopy(memory, previous, memory, memoryFrom, filled - previous);
      previous -= unused;
      start -= unused;
      filled -= unused;
    }
    Check.that(filled < memoryTo, "no room for a line in %d bytes", memoryTo - memoryFrom);
  }

  /// Returns the size of the next read: as much as fits, shortened where possible to end at the
  /// boundary of a storage frame (a block of `Limits.FRAME_BYTES`). The last read of a slice is not
  /// shortened, and neither is a read that wouldn't cross a boundary.
  ///
  /// For example, if frames were 100 bytes, a read of up to 250 bytes at offset 30 would be
  /// shortened to 170 bytes, so that it ends at offset 200.
  ///
  /// @param left the number of unread bytes in the current slice
  private int nextReadBytes(long left) {
    int maxLength = (int) Math.min(left, Math.min(maxReadBytes, memoryTo - filled));
    int beyondFrame = (int) ((position + maxLength) % Limits.FRAME_BYTES);
    return maxLength < left && beyondFrame < maxLength ? maxLength - beyondFrame : maxLength;
  }
}
