package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Implements `sort -m`, which merges sorted inputs. The result is the same as sorting them
/// together. An unsorted input is rejected, because the merged output would not be in order. Each
/// task checks that its part of the input is sorted, and then runs an ordinary sort.
record MergeCall(SortCall sort) implements Call {
  @Override
  public Split split() {
    return sort.split();
  }

  @Override
  public Combine combine() {
    return sort.combine();
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    for (Segment segment : input.segments()) {
      OrderCheck check =
          new OrderCheck(
              sort.order().keepingEqualLines(), sort.limits(), new Uncounted(input), segment);
      check
          .check(sort.memory(), context)
          .outOfOrderLine()
          .ifPresent(line -> {
            throw refused(segment, line);
          });
    }
    return sort.run(input, output, context);
  }

  private static MillraceException refused(Segment segment, String line) {
    return new MillraceException(
        ErrorCode.BAD_INPUT,
        "sort: '%s': -m merges sorted inputs, and in this one the line '%s' is out of order: omit -m to sort the inputs"
            .formatted(Text.printable(segment.label()), Text.printable(line)));
  }

  /// Wraps an input so that its reads do not count as progress, because the sort reads everything
  /// again.
  private record Uncounted(PieceInput input) implements PieceInput {
    @Override
    public List<Segment> segments() {
      return input.segments();
    }

    @Override
    public long sizeBytes() {
      return input.sizeBytes();
    }

    @Override
    public int read(Segment segment, long position, byte[] target, int offset, int length) {
      // Unlike `read`, `readInput` doesn't count as progress. Its position is relative to the whole
      // input, and it doesn't stop at the segment's end.
      int maxLength = (int) Math.min(length, segment.lengthBytes() - position);
      return maxLength == 0
          ? 0
          : input.readInput(segment, segment.offset() + position, target, offset, maxLength);
    }

    @Override
    public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
      return input.readInput(segment, position, target, offset, length);
    }
  }
}
