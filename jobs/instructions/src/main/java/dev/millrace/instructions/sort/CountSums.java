package dev.millrace.instructions.sort;

import java.io.IOException;
import java.util.Arrays;

/// Adds up the counts of identical neighbours in the merged runs of [LineCounter], and prints each
/// distinct line as `uniq` or `uniq -c` does. Used by a single task.
final class CountSums implements LineSink {
  /// The width to which `uniq -c` pads a count.
  private static final int COUNT_COLUMNS = 7;

  /// Space for the digits of any `long`, and a blank.
  private static final int MARGIN_BYTES = 20;

  private final LineSink target;
  private final boolean printsCounts;

  /// The most recent line, after a margin for its count.
  private byte[] pending = new byte[MARGIN_BYTES];

  private int pendingEnd = MARGIN_BYTES;
  private long count;

  CountSums(LineSink target, boolean printsCounts) {
    this.target = target;
    this.printsCounts = printsCounts;
  }

  @Override
  public void line(byte[] bytes, int start, int end) throws IOException {
    int text = start + LineCounter.COUNT_BYTES;
    if (!Arrays.equals(bytes, text, end, pending, MARGIN_BYTES, pendingEnd)) {
      flush();
      pendingEnd = MARGIN_BYTES + end - text;
      if (pending.length < pendingEnd) {
        pending = new byte[pendingEnd];
      }
      System.arraycopy(bytes, text, pending, MARGIN_BYTES, end - text);
    }
    count += LineCounter.countAt(bytes, start);
  }

  /// Prints the pending line.
  void flush() throws IOException {
    if (count == 0) {
      return;
    }
    int start = MARGIN_BYTES;
    if (printsCounts) {
      pending[--start] = ' ';
      for (long rest = count; rest > 0 || MARGIN_BYTES - start <= COUNT_COLUMNS; rest /= 10) {
        pending[--start] = (byte) (rest > 0 ? '0' + rest % 10 : ' ');
      }
    }
    target.line(pending, start, pendingEnd);
    count = 0;
  }
}
