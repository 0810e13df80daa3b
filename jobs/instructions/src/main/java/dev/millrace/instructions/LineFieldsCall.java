package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import dev.millrace.program.Call;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// Implements `cut` with the line terminator (a line feed, or NUL with `-z`) as the field
/// delimiter. Each input is treated as one record whose fields are its lines, so `cut -d $'\n' -f
/// 2` prints the second line. A line feed at the very end of the input is not a delimiter.
///
/// An input with a single line is a special case, because its only line feed is at the very end.
/// GNU `cut` still takes that line feed for a delimiter if it looks for one before it writes the
/// first field. `looksAheadForDelimiter` reproduces this behavior.
record LineFieldsCall(CutList list, Bytes outputDelimiter, byte lineEnd, boolean delimitedOnly)
    implements Call {

  @Override
  public boolean outputDependsOnInputCount() {
    return false;
  }

  @Override
  public Optional<Bytes> stateForShiftedInputs(Bytes state, int by) {
    return Optional.of(state); // the state is always empty
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    LineBuffer lines = context.cached(LineBuffer.class, LineBuffer::new);
    for (Segment segment : input.segments()) {
      Fields fields = new Fields(segment, output);
      lines.forEach(input, segment, lineEnd, fields);
      fields.end();
    }
    return Bytes.EMPTY;
  }

  private final class Fields implements LineBuffer.LineUse {
    private final Segment segment;
    private final OutputStream output;
    private long count;
    private boolean wroteField;
    private boolean lacksLineEnd;

    Fields(Segment segment, OutputStream output) {
      this.segment = segment;
      this.output = output;
    }

    @Override
    public void line(byte[] bytes, int start, int end, long position) throws IOException {
      count++;
      lacksLineEnd = position + end - start == segment.lengthBytes();
      boolean isOnlyLine = count == 1 && position + end - start + 1 >= segment.lengthBytes();
      // An input without any delimiter is printed whole, unless `-s` (`delimitedOnly`) is given.
      boolean selected = (isOnlyLine && lacksLineEnd) ? !delimitedOnly : list.contains(count);
      if (selected) {
        if (wroteField) {
          output.write(outputDelimiter.toArray());
        }
        wroteField = true;
        output.write(bytes, start, end - start);
      }
    }

    /// Whether GNU `cut` looks for a delimiter before it writes the first field. It does so in two
    /// cases: with `-s` if the first field is selected, and without `-s` if the first field is not
    /// selected.
    private boolean looksAheadForDelimiter() {
      return delimitedOnly == list.contains(1);
    }

    /// Writes the final line terminator. It is omitted for an empty input, and when `-s` has
    /// suppressed an input that counts as having no delimiter.
    void end() throws IOException {
      boolean hasNoDelimiter = count == 1 && (lacksLineEnd || !looksAheadForDelimiter());
      if (count > 0 && (wroteField || !(delimitedOnly && hasNoDelimiter))) {
        output.write(lineEnd);
      }
    }
  }
}
