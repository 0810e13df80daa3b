package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;

/// A [Call] (a built-in program with its options) that processes each line independently, so that
/// its input can be divided among tasks at any line boundary.
interface PerLineCall extends Call {
  /// The byte at the end of each line.
  default byte lineEnd() {
    return '\n';
  }

  @Override
  default Split split() {
    return new Split.Lines();
  }

  @Override
  default Combine combine() {
    return new Combine.ConcatenateInOrder();
  }

  @Override
  default Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    LineBuffer lines = context.cached(LineBuffer.class, LineBuffer::new);
    for (Segment segment : input.segments()) {
      lines.forEach(
          input,
          segment,
          lineEnd(),
          (bytes, start, end, position) ->
              line(
                  bytes,
                  start,
                  end,
                  new Place(segment.input(), segment.offset() + position),
                  output));
    }
    // Combining only concatenates the outputs, so it needs no state from this task.
    return Bytes.EMPTY;
  }

  /// The position of a line in the job's inputs.
  ///
  /// @param offset the offset of the line's first byte within its input
  record Place(int input, long offset) {}

  /// Prints the output for one line.
  ///
  /// @param end the end of the line's text, excluding its terminator ([#lineEnd])
  void line(byte[] bytes, int start, int end, Place place, OutputStream output) throws IOException;
}
