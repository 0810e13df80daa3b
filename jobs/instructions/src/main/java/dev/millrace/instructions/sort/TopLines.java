package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import dev.millrace.program.TaskContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Drops lines that can't be among the first N in sorted order, so that the real `sort | head`
/// behind it has little to do. It may pass on more lines than that. Lines with equal keys keep
/// their order, as `sort -s` and `sort -u` require. Used by a single task.
final class TopLines implements LineCollector {
  private final LineOrder order;
  private final int lines;
  private final OutputStream output;
  private final TaskContext context;
  private final byte[] memory;
  private final Entries entries;
  private int filled;

  /// The first word of the Nth line so far. A line with a larger one comes after it.
  private long cutoff = Long.MAX_VALUE;

  TopLines(LineOrder order, int lines, int memoryBytes, OutputStream output, TaskContext context) {
    this.order = order;
    this.lines = lines;
    this.output = output;
    this.context = context;
    this.memory = new byte[memoryBytes];
    this.entries = new Entries(memory);
  }

  @Override
  public void add(byte[] block, int length) throws IOException {
    int blockEnd = LineEnds.terminate(block, length);
    for (int start = 0, end; start < blockEnd; start = end) {
      end = order.ends().next(block, start) + 1;
      long word = order.word(block, start, LineOrder.FIRST);
      if (word > cutoff) {
        continue;
      }
      if (filled + end - start > entries.lineCapacityWithOneMoreEntry()) {
        makeSpace(end - start);
      }
      if (filled + end - start > entries.lineCapacityWithOneMoreEntry()) {
        output.write(block, start, end - start);
      } else {
        append(word, block, start, end);
      }
    }
  }

  private void append(long word, byte[] block, int start, int end) {
    System.arraycopy(block, start, memory, filled, end - start);
    entries.add(word, filled);
    filled += end - start;
  }

  /// Keeps only the best lines. If even those fill half of the memory, they are passed on.
  private void makeSpace(int nextLineBytes) throws IOException {
    byte[] best = takeBest();
    int length = best.length - LineEnds.SPARE_BYTES;
    if (length + nextLineBytes + (long) lines * Entries.BYTES > memory.length / 2) {
      output.write(best, 0, length);
      return;
    }
    for (int start = 0, end; start < length; start = end) {
      end = order.ends().next(best, start) + 1;
      append(order.word(best, start, LineOrder.FIRST), best, start, end);
    }
  }

  /// Empties the memory, and returns its first lines in sorted order, followed by padding.
  private byte[] takeBest() {
    new EntrySort(entries, order, context).sort();
    var best = new ByteArrayOutputStream();
    for (int i = 0, taken = 0; i < entries.count() && taken < lines; i++) {
      int start = entries.start(i);
      if (start != EntrySort.LEFT_OUT) {
        best.write(memory, start, order.ends().next(memory, start) + 1 - start);
        if (++taken == lines) {
          cutoff = Math.min(cutoff, order.word(memory, start, LineOrder.FIRST));
        }
      }
    }
    best.writeBytes(new byte[LineEnds.SPARE_BYTES]);
    entries.clear();
    filled = 0;
    return best.toByteArray();
  }

  @Override
  public Bytes finish() throws IOException {
    byte[] best = takeBest();
    output.write(best, 0, best.length - LineEnds.SPARE_BYTES);
    return Bytes.EMPTY;
  }
}
