package dev.millrace.instructions.sort;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/// Collects lines in memory, and writes them as a sorted run whenever the memory is full. It does
/// for a pipeline's `sort` what [SortCall] does for the instruction, whose lines can be read on
/// demand. Used by a single task.
class RunCollector implements LineCollector {
  private static final int WRITE_BYTES = (int) (256 * ByteUnits.KIB);

  final byte[] memory;
  final Entries entries;

  private final SortCall sort;
  private final SortMemory.Grant grant;
  private final OutputStream output;
  private final TaskContext context;
  private final byte[] buffer = new byte[WRITE_BYTES];
  private final List<SortedPart> runs = new ArrayList<>();

  /// The number of bytes that the lines take at the start of `memory`.
  private int filled;

  RunCollector(SortCall sort, long maxMemoryBytes, OutputStream output, TaskContext context) {
    this.sort = sort;
    this.output = output;
    this.context = context;
    this.grant =
        sort.memory().take(sort.limits().minBlockBytes(Long.MAX_VALUE), maxMemoryBytes, context);
    this.memory = grant.bytes();
    this.entries = new Entries(memory);
  }

  @Override
  public void add(byte[] lines, int length) throws IOException {
    int end = LineEnds.terminate(lines, length);
    for (int start = 0; start < end; ) {
      int next = sort.order().ends().next(lines, start) + 1;
      append(lines, start, next);
      start = next;
    }
  }

  /// Copies a line into the memory, after space for the bytes that the order skips. This may first
  /// write a run.
  ///
  /// @return the index of the line's text in `memory`
  final int append(byte[] lines, int start, int end) throws IOException {
    int skipped = sort.order().skippedBytes();
    if (filled + skipped + end - start > entries.lineCapacityWithOneMoreEntry()) {
      writeRun();
    }
    int text = filled + skipped;
    System.arraycopy(lines, start, memory, text, end - start);
    entries.add(sort.order().word(memory, filled, LineOrder.FIRST), filled);
    filled = text + end - start;
    return text;
  }

  /// Sorts and writes the lines, and empties the memory.
  void writeRun() throws IOException {
    new EntrySort(entries, sort.order(), context).sort();
    var writer = new RunWriter(output, buffer, sort.order(), sort.limits().sampleBytes(filled));
    int last = sort.write(entries, writer);
    writer.finish(SortedPart.NO_GROUP, memory, last).ifPresent(runs::add);
    entries.clear();
    filled = 0;
  }

  @Override
  public final Bytes finish() throws IOException {
    writeRun();
    return PartCodec.encode(runs);
  }

  @Override
  public final void close() {
    grant.close();
  }
}
