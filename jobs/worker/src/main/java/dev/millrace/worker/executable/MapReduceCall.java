package dev.millrace.worker.executable;

import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import dev.millrace.worker.each.Spool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Implements `--by-key`, which is map-reduce with shell commands. It runs the map command, saves
/// its output in a temporary file, and then sorts the lines by key for the reduce command.
///
/// A task sorts the lines only after the map command has ended. A slow command therefore doesn't
/// tie up the sort memory, and sorting doesn't count towards the command's time.
///
/// @param map runs the map command over a task's input
/// @param sort sorts the lines and, in a later stage, runs the reduce command (see
///   [KeySorter#byKey])
/// @param scratch the folder for the unsorted lines
record MapReduceCall(ExecutableCall map, Call sort, Path scratch) implements Call {
  @Override
  public boolean readsInputsTogether() {
    return map.readsInputsTogether();
  }

  @Override
  public Split split() {
    return map.split();
  }

  @Override
  public Combine combine() {
    return sort.combine();
  }

  @Override
  public boolean readsUntilEnd() {
    return map.readsUntilEnd();
  }

  @Override
  public List<String> unenforcedLimits() {
    return map.unenforcedLimits();
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    try (Spool spool = Spool.open(scratch, context)) {
      List<Segment> mapOutputs = new ArrayList<>();
      map.run(
          input,
          spool,
          context,
          label ->
              mapOutputs.add(
                  new Segment(mapOutputs.size(), "the output for " + label, 0, spool.endPart())));
      return sort.run(new MapOutput(mapOutputs, spool), output, context);
    }
  }

  /// Presents the output of each execution of the map command as a separate input to the sort, so
  /// that its last line isn't joined to the first line of the next.
  private record MapOutput(List<Segment> segments, Spool spool) implements PieceInput {
    @Override
    public int read(Segment segment, long position, byte[] target, int offset, int length) {
      return spool.read(segment.input(), position, target, offset, length);
    }

    @Override
    public int readInput(Segment segment, long position, byte[] target, int offset, int length) {
      return read(segment, position, target, offset, length);
    }
  }
}
