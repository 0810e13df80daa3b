package dev.millrace.worker.executable;

import dev.millrace.base.Bytes;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/// What follows the pieces of a command that has a second command, or keeps one header. The second
/// command reads what all pieces wrote, in one task. Without it, each task copies one piece.
///
/// @param skippedBytes for each piece, the header that is left out
record SecondStage(Optional<String> reduce, List<Integer> skippedBytes, Shell shell)
    implements Stage {
  @Override
  public int tasks() {
    return reduce.isPresent() ? 1 : skippedBytes.size();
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
          for (int part = 0; part < skippedBytes.size(); part++) {
            copy(input, part, buffer, stdin);
          }
        };
    shell.run(reduce.get(), "", feed, output, context);
    return Bytes.EMPTY;
  }

  private void copy(StageInput input, int part, byte[] buffer, OutputStream output)
      throws IOException {
    long position = skippedBytes.get(part);
    int n;
    while ((n = input.read(part, position, buffer, 0, buffer.length)) > 0) {
      output.write(buffer, 0, n);
      position += n;
    }
  }
}
