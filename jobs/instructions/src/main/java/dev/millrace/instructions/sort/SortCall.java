package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.RunNotes;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The first stage of a sort job. A sort job sorts the lines of all its inputs together, and
/// `MergePlan` plans its later stages.
///
/// Each task reads its piece (its share of the input) once, and writes it once, as one or more
/// sorted runs. A run has as many lines as fit into the task's memory, where each line also needs a
/// 12-byte *entry* by which it is sorted. The task returns a *state*, which lists the positions of
/// its runs and samples of their keys, and takes about 1 KiB for each run.
record SortCall(LineOrder order, SortLimits limits, SortMemory memory) implements Call {
  /// Unless its lines are very short, a piece can be sorted as a single run with this many times
  /// its size in memory.
  private static final int MEMORY_FACTOR = 2;

  private static final int EXTRA_MEMORY_BYTES = 1024;

  /// The number of lines whose first bytes are read together.
  private static final int BATCH_LINES = 32;

  /// Inputs can be split only if their lines end with line feeds.
  @Override
  public Split split() {
    return order.ends().terminator() == '\n' ? new Split.Lines() : new Split.WholeFile();
  }

  @Override
  public Combine combine() {
    return new Combine.Stages(new MergePlan(order, limits, memory));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    return sort(
        input,
        context,
        (entries, sampleBytes) -> {
          RunWriter writer = new RunWriter(output, context.buffer(), order, sampleBytes);
          int last = write(entries, writer);
          return writer.finish(SortedPart.NO_GROUP, entries.memory(), last);
        });
  }

  /// Writes a sorted block as a run.
  interface BlockWriter {
    Optional<SortedPart> write(Entries sorted, long sampleBytes) throws IOException;
  }

  /// Sorts a piece block by block, and returns the state of its task.
  Bytes sort(PieceInput input, TaskContext context, BlockWriter writer) throws IOException {
    long size = input.sizeBytes();
    int minBytes = limits.minBlockBytes(size);
    long preferredBytes = MEMORY_FACTOR * size + EXTRA_MEMORY_BYTES;
    List<SortedPart> runs = new ArrayList<>();
    try (SortMemory.Grant grant = memory.take(minBytes, preferredBytes, context)) {
      LineBlock block = new LineBlock(grant.bytes(), order, limits.longestLineBytes(), input);
      while (block.next()) {
        Entries entries = block.entries();
        new EntrySort(entries, order, context).sort();
        context.addToCounter(RunNotes.LINES, entries.count());
        writer.write(entries, limits.sampleBytes(block.sizeBytes())).ifPresent(runs::add);
      }
    }
    return PartCodec.encode(runs);
  }

  /// Writes the lines in the order of their entries. The sorted lines are scattered across memory,
  /// so this method first reads the beginning of several lines, without branching, before it copies
  /// any of them. The CPU can then overlap their cache misses.
  ///
  /// @return the start of the last line that was written
  int write(Entries entries, LineSink writer) throws IOException {
    byte[] bytes = entries.memory();
    LineEnds ends = order.ends();
    int[] endsFrom = new int[BATCH_LINES];
    int last = 0;
    for (int from = 0; from < entries.count(); from += BATCH_LINES) {
      int count = Math.min(entries.count() - from, BATCH_LINES);
      // Search each line's first eight bytes for its end. `endsFrom` is where that search will
      // continue. An omitted line has the start -1 (`LEFT_OUT`), so index 0 is read instead.
      for (int i = 0; i < count; i++) {
        endsFrom[i] = ends.nextInEightBytes(bytes, Math.max(0, entries.start(from + i)));
      }
      for (int i = 0; i < count; i++) {
        int start = entries.start(from + i);
        if (start != EntrySort.LEFT_OUT) {
          writer.line(bytes, start, ends.next(bytes, endsFrom[i]) + 1);
          last = start;
        }
      }
    }
    return last;
  }
}
