package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.UTF_8;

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

/// Prints the beginning of each input. The answer is the same as that of GNU `head`. It reads at
/// most one buffer more than it prints.
public final class HeadInstruction implements Instruction {
  private static final InstructionInfo INFO =
      new InstructionInfo(
          "head",
          "The first lines or bytes of each input, as head does.",
          "head -n 20 mr://lab/nci",
          Option.number("lines", 0, Integer.MAX_VALUE, "The number of lines")
              .letter("n")
              .called("COUNT")
              .usual("10"),
          Option.number("bytes", 0, Integer.MAX_VALUE, "The number of bytes, instead of lines")
              .letter("c")
              .called("COUNT"));

  /// The size of a read. It is small, because printing a few lines should not read a whole MiB.
  private static final int STEP_BYTES = 64 << 10;

  @Override
  public InstructionInfo info() {
    return INFO;
  }

  /// The last option decides.
  @Override
  public Call call(Options options) {
    boolean lines =
        options.given().isEmpty() || !options.given().getLast().option().name().equals("bytes");
    return new HeadCall(lines, options.number(lines ? "lines" : "bytes"));
  }

  private record HeadCall(boolean lines, int count) implements Call {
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
      for (Segment segment : input.segments()) {
        if (context.inputs() > 1) {
          String title = "==> " + segment.label() + " <==\n";
          output.write(((segment.input() > 0 ? "\n" : "") + title).getBytes(UTF_8));
        }
        copy(input, segment, context.buffer(), output);
      }
      return Bytes.EMPTY;
    }

    private void copy(PieceInput input, Segment segment, byte[] buffer, OutputStream output)
        throws IOException {
      long position = 0;
      int left = count;
      while (left > 0) {
        int wanted = lines ? STEP_BYTES : Math.min(left, buffer.length);
        int read = input.read(segment, position, buffer, 0, wanted);
        if (read == 0) {
          return;
        }
        int taken = lines ? 0 : read;
        if (lines) {
          while (taken < read && left > 0) {
            if (buffer[taken++] == '\n') {
              left--;
            }
          }
        } else {
          left -= read;
        }
        output.write(buffer, 0, taken);
        position += read;
      }
    }
  }
}
