package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.model.InstructionInfo;
import dev.millrace.plugin.Option;
import dev.millrace.plugin.Options;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.Instruction;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// Prints one line for each run of equal lines. The answer is the same as that of GNU `uniq` with
/// LC_ALL=C for each single input.
public final class UniqInstruction implements Instruction {
  private static final InstructionInfo INFO =
      new InstructionInfo(
          "uniq",
          "Prints one line for each run of equal lines, as uniq does.",
          "uniq -c sorted.txt",
          Option.flag("count", "Print the length of the run before each line").letter("c"),
          Option.flag("repeated", "Print only lines that are repeated").letter("d"),
          Option.flag("unique", "Print only lines that are not repeated").letter("u"));

  @Override
  public InstructionInfo info() {
    return INFO;
  }

  @Override
  public Call call(Options options) {
    return new UniqCall(options.has("count"), options.has("repeated"), options.has("unique"));
  }

  private record UniqCall(boolean count, boolean repeated, boolean single) implements Call {
    /// A run of equal lines can be longer than any piece.
    @Override
    public Split split() {
      return new Split.WholeFile();
    }

    @Override
    public Combine combine() {
      return new Combine.ConcatenateInOrder();
    }

    @Override
    public boolean readsUntilEnd() {
      return true;
    }

    @Override
    public Bytes run(PieceInput input, OutputStream output, TaskContext context)
        throws IOException {
      LineBuffer lines = context.kept(LineBuffer.class, LineBuffer::new);
      for (Segment segment : input.segments()) {
        Run run = new Run(this, output);
        lines.forEach(input, segment, (bytes, start, end, _) -> run.line(bytes, start, end));
        run.end();
      }
      return Bytes.EMPTY;
    }

    boolean wants(long lines) {
      return lines > 0 && !(repeated && lines == 1) && !(single && lines > 1);
    }
  }

  /// The current run of equal lines.
  private static final class Run {
    private final UniqCall call;
    private final OutputStream output;
    private byte[] text = {};
    private long lines;

    Run(UniqCall call, OutputStream output) {
      this.call = call;
      this.output = output;
    }

    void line(byte[] bytes, int start, int end) throws IOException {
      if (!Arrays.equals(text, 0, text.length, bytes, start, end)) {
        end();
        text = Arrays.copyOfRange(bytes, start, end);
        lines = 0;
      }
      lines++;
    }

    void end() throws IOException {
      if (call.wants(lines)) {
        if (call.count()) {
          output.write(String.format("%7d ", lines).getBytes(US_ASCII));
        }
        output.write(text);
        output.write('\n');
      }
    }
  }
}
