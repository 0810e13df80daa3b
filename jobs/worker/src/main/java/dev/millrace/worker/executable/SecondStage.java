package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.Bytes;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// The second stage of a shell command job that has a reduce command (`--reduce`, without
/// `--by-key`), or whose result must contain its header only once. In the first stage, each task
/// ran the command on one *piece* (part) of the input.
///
/// With a reduce command, this stage is a single task that feeds the output of all pieces to that
/// command. Without one, each task copies one piece's output.
///
/// In both cases, repeated headers are removed in one of two ways:
///
/// - With `--keep-header`, a header is at the start of each piece's output, and the repeated ones
///   are skipped (`Part.skipping`).
/// - With `--header-prefix`, each piece wrote its header lines *after* its other output. Those
///   headers are merged into one, which is written first.
record SecondStage(Optional<String> reduce, List<Part> parts, Shell shell) implements Stage {
  /// The range of a piece's output to copy.
  ///
  /// @param to the end of the range, or `Long.MAX_VALUE` to copy to the end of the output
  /// @param headerBytes the length of the header that the piece wrote after this range, or 0 if
  ///   there is none. The headers of all pieces are merged, and written before the first piece
  record Part(long from, long to, int headerBytes) {
    static Part skipping(int skippedBytes) {
      return new Part(skippedBytes, Long.MAX_VALUE, 0);
    }
  }

  @Override
  public int tasks() {
    return reduce.isPresent() ? 1 : parts.size();
  }

  @Override
  public boolean last() {
    return true;
  }

  @Override
  public Bytes run(int task, StageInput input, OutputStream output, TaskContext context)
      throws IOException {
    byte[] buffer = context.buffer();
    if (reduce.isEmpty()) {
      copy(input, task, buffer, output);
      return Bytes.EMPTY;
    }
    ProgramRun.Feed feed =
        stdin -> {
          for (int part = 0; part < parts.size(); part++) {
            copy(input, part, buffer, stdin);
          }
        };
    RunName.startReducer("all mapper output", context)
        .run(() -> shell.run(reduce.get(), "", feed, output, context));
    return Bytes.EMPTY;
  }

  private void copy(StageInput input, int part, byte[] buffer, OutputStream output)
      throws IOException {
    if (part == 0) {
      output.write(header(input, buffer));
    }
    copyRange(input, part, parts.get(part).from(), parts.get(part).to(), buffer, output);
  }

  private byte[] header(StageInput input, byte[] buffer) throws IOException {
    MergedHeader merged = new MergedHeader();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      ByteArrayOutputStream header = new ByteArrayOutputStream();
      copyRange(input, i, part.to(), part.to() + part.headerBytes(), buffer, header);
      merged.add(header.toString(ISO_8859_1));
    }
    return merged.bytes();
  }

  private static void copyRange(
      StageInput input, int part, long from, long to, byte[] buffer, OutputStream output)
      throws IOException {
    long position = from;
    int n;
    while (position < to
        && (n = input.read(part, position, buffer, 0, (int) Math.min(buffer.length, to - position)))
            > 0) {
      output.write(buffer, 0, n);
      position += n;
    }
  }
}
