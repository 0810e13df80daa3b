package dev.millrace.instructions.sort;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.TaskResult;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.TaskContext;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/// Implements `sort -c`, which checks whether one input is sorted and produces no output. If the
/// input is not sorted, the job fails and reports the first line that is out of order, as the
/// standard tool does.
///
/// Each task checks one part of the input, and also reads the last line before that part, so that
/// tasks are independent of each other. A task returns the number of lines that it checked, and the
/// line that is out of order, if any:
///
/// ```
/// lines (8)  whether the last is out of order (1)  its text
/// ```
record CheckCall(LineOrder order, SortLimits limits, SortMemory memory) implements Call {
  @Override
  public Split split() {
    return order.ends().terminator() == '\n' ? new Split.Lines() : new Split.WholeFile();
  }

  @Override
  public Combine combine() {
    return new Combine.Aggregate(CheckCall::reduce);
  }

  @Override
  public int maxInputs() {
    return 1;
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) {
    Check.that(input.segments().size() == 1, "%d inputs", input.segments().size());
    OrderCheck.Result result =
        new OrderCheck(order, limits, input, input.segments().getFirst()).check(memory, context);
    context.addToCounter("lines", result.lines());
    byte[] text = result.outOfOrderLine().orElse("").getBytes(UTF_8);
    ByteBuffer state = ByteBuffer.allocate(Long.BYTES + 1 + text.length);
    state
        .putLong(result.lines())
        .put((byte) (result.outOfOrderLine().isPresent() ? 1 : 0))
        .put(text);
    return Bytes.copyOf(state.array());
  }

  private static void reduce(
      List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream jobResult) {
    long lines = 0;
    for (TaskResult result : results) {
      ByteBuffer state = ByteBuffer.wrap(result.state().toArray());
      lines += state.getLong();
      if (state.get() != 0) {
        byte[] text = new byte[state.remaining()];
        state.get(text);
        throw disorder(inputs.getFirst().label(), lines, new String(text, UTF_8));
      }
    }
  }

  private static MillraceException disorder(String label, long line, String text) {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "sort: %s:%s: disorder: %s"
            .formatted(label.isEmpty() ? "-" : Text.printable(label), line, Text.printable(text)));
  }
}
