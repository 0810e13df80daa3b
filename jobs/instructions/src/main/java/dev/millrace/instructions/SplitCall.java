package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;

/// Runs the built-in `split` program, which splits one input into files. A single task reads the
/// whole input, because the file that a line goes to depends on all earlier lines. An empty input
/// produces no files.
///
/// @param count the number of lines or bytes per file
/// @param names how the output files are named
record SplitCall(Mode mode, long count, SplitNames.Form names) implements Call {
  /// Determines where each output file ends.
  enum Mode {
    /// A file ends after `count` lines.
    LINES,
    /// A file ends after `count` bytes.
    BYTES,
    /// A file ends after the last line that ends within `count` bytes. A longer line is cut.
    LINE_BYTES
  }

  @Override
  public Combine combine() {
    return new Combine.Files();
  }

  @Override
  public int maxInputs() {
    return 1;
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    Segment segment = input.segments().getFirst();
    SplitNames fileNames = new SplitNames(names);
    Window window = new Window(input, segment, context.buffer());
    for (long at = 0; at < window.size; ) {
      // From here on, whatever is written to `output` goes into the new file.
      context.beginFile(fileNames.next());
      at =
          switch (mode) {
            case LINES -> window.writeLines(at, count, output);
            case BYTES -> window.write(at, window.end(at, count), output);
            case LINE_BYTES -> window.write(at, window.lineBytesEnd(at, count), output);
          };
    }
    // The result consists of the files, so there is no state to pass to a combining step.
    return Bytes.EMPTY;
  }

  /// A buffered window over the input. All positions are offsets in the input.
  private static final class Window {
    private final PieceInput input;
    private final Segment segment;
    private final byte[] bytes;
    private final long size;

    /// The input offset of `bytes[0]`.
    private long start;

    /// How many bytes of the buffer hold input.
    private int filled;

    /// The input offset up to which reads have been counted as the task's progress.
    private long progressBytes;

    Window(PieceInput input, Segment segment, byte[] bytes) {
      this.input = input;
      this.segment = segment;
      this.bytes = bytes;
      this.size = segment.lengthBytes();
    }

    /// Returns `from + length`, or the input's size if that is less. The sum may not fit in a
    /// `long`, so it isn't computed first.
    long end(long from, long length) {
      return length < size - from ? from + length : size;
    }

    /// Copies the input between two positions to `output`, and returns `to`.
    long write(long from, long to, OutputStream output) throws IOException {
      for (long at = from; at < to; ) {
        ensureBuffered(at, at + 1);
        int n = (int) (Math.min(to, start + filled) - at);
        output.write(bytes, (int) (at - start), n);
        at += n;
      }
      return to;
    }

    /// Copies up to `lines` lines to `output`, and returns the position just after the last one.
    long writeLines(long from, long lines, OutputStream output) throws IOException {
      long at = from;
      for (long left = lines; left > 0 && at < size; ) {
        ensureBuffered(at, at + 1);
        int begin = (int) (at - start);
        int end = begin;
        while (end < filled && left > 0) {
          left -= bytes[end++] == '\n' ? 1 : 0;
        }
        output.write(bytes, begin, end - begin);
        at += end - begin;
      }
      return at;
    }

    /// Returns the end of the output file that begins at `from`, for `LINE_BYTES` (`split -C`): the
    /// end of the last line that fits in `length` bytes, or `from + length` if no line fits. As in
    /// GNU `split`, a remainder of less than `length` bytes becomes one file even without a final
    /// line feed.
    long lineBytesEnd(long from, long length) {
      if (size - from < length) {
        return size;
      }
      // Search backwards for a line feed, one buffer at a time.
      for (long to = from + length; to > from; ) {
        long begin = Math.max(from, to - bytes.length);
        ensureBuffered(begin, to);
        for (int i = (int) (to - start); i > (int) (begin - start); i--) {
          if (bytes[i - 1] == '\n') {
            return start + i;
          }
        }
        to = begin;
      }
      return from + length;
    }

    /// Ensures that the given range is buffered, reading ahead into the rest of the buffer where
    /// possible.
    private void ensureBuffered(long from, long to) {
      if (from >= start && to <= start + filled) {
        return;
      }
      start = from;
      filled = 0;
      while (start + filled < to) {
        filled += read(start + filled, filled, bytes.length - filled);
      }
    }

    /// Reads into the buffer. The backward search in `lineBytesEnd` causes some bytes to be read
    /// twice, but they must count as progress only once. `input.read` counts them, so the second
    /// read uses `input.readInput`, which doesn't.
    private int read(long at, int offset, int length) {
      if (at < progressBytes) {
        int again = (int) Math.min(length, progressBytes - at);
        return input.readInput(segment, segment.offset() + at, bytes, offset, again);
      }
      int n = input.read(segment, at, bytes, offset, length);
      progressBytes = at + n;
      return n;
    }
  }
}
