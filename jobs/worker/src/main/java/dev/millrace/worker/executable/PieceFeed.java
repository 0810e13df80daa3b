package dev.millrace.worker.executable;

import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.worker.cut.InputBytes;
import dev.millrace.worker.cut.Portion;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Writes a piece to a program's standard input. Used by one thread.
final class PieceFeed implements ProgramRun.Feed {
  private final PieceInput input;
  private final List<Portion> portions;
  private final int closedInputs;
  private final byte[] buffer;
  private volatile boolean closed;

  /// @param closedInputs the number of the job's first inputs that must end with a line feed, if
  ///   they consist of lines. It is added where it is missing, so that lines are not joined
  PieceFeed(PieceInput input, List<Portion> portions, int closedInputs, byte[] buffer) {
    this.input = input;
    this.portions = portions;
    this.closedInputs = closedInputs;
    this.buffer = buffer;
  }

  @Override
  public void to(OutputStream stdin) throws IOException {
    int last = '\n';
    for (Portion portion : portions) {
      Segment segment = portion.segment();
      if (segment.lengthBytes() == 0) {
        continue;
      }
      last = copy(portion, stdin);
      portion.check().ifPresent(check -> check.end(new InputBytes(input, segment, buffer)));
      if (portion.lines() && segment.input() < closedInputs && last != '\n') {
        stdin.write('\n');
      }
    }
    closed = last == '\n';
  }

  /// Whether all input was written and already ended with a line feed. If so, the command's input
  /// is the same wherever these inputs appear in a job.
  boolean closed() {
    return closed;
  }

  /// @return the last byte, or a line feed when there was none
  private int copy(Portion portion, OutputStream stdin) throws IOException {
    Segment segment = portion.segment();
    // An input may consist only of its header, with no final line feed.
    int last = '\n';
    for (int at = 0; at < portion.headerBytes(); ) {
      int n =
          input.readInput(
              segment, at, buffer, 0, Math.min(buffer.length, portion.headerBytes() - at));
      stdin.write(buffer, 0, n);
      last = buffer[n - 1];
      at += n;
    }
    long position = Math.clamp(portion.headerBytes() - segment.offset(), 0, segment.lengthBytes());
    int n;
    while ((n = input.read(segment, position, buffer, 0, buffer.length)) > 0) {
      if (portion.check().isPresent()) {
        portion.check().get().take(buffer, n);
      }
      stdin.write(buffer, 0, n);
      last = buffer[n - 1];
      position += n;
    }
    return last;
  }
}
