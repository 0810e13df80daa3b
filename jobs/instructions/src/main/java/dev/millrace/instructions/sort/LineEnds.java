package dev.millrace.instructions.sort;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds line terminators, scanning eight bytes at a time. Immutable.
///
/// A scan may read up to [#SPARE_BYTES] past the requested range, so arrays that contain lines must
/// have that much padding.
final class LineEnds {
  /// The padding that must follow the last line in an array. Its contents do not matter.
  static final int SPARE_BYTES = 8;

  static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  static final long ONES = 0x0101010101010101L;
  static final long TOPS = 0x8080808080808080L;

  private final byte end;
  private final long pattern;

  LineEnds(byte end) {
    this.end = end;
    this.pattern = ONES * (end & 0xff);
  }

  /// The byte at the end of each line.
  byte value() {
    return end;
  }

  /// Sets the top bit of the first byte of `eight` that ends a line, counted from the lowest byte.
  /// (The bits above that one have no meaning.)
  long marks(long eight) {
    long zeroAtEnd = eight ^ pattern;
    return (zeroAtEnd - ONES) & ~zeroAtEnd & TOPS;
  }

  /// The index of the end of the line that contains `from`. The line must have an end.
  int next(byte[] bytes, int from) {
    int at = from;
    while (true) {
      long marks = marks((long) LONGS.get(bytes, at));
      if (marks != 0) {
        return at + (Long.numberOfTrailingZeros(marks) >>> 3);
      }
      at += Long.BYTES;
    }
  }

  /// The index of the end of the line that contains `from`, if it is in the next eight bytes;
  /// otherwise the index after them. This has no branch.
  int skip(byte[] bytes, int from) {
    return from + (Long.numberOfTrailingZeros(marks((long) LONGS.get(bytes, from))) >>> 3);
  }

  /// Returns the end of the line at `from`, or `to` if the line does not end before it.
  int next(byte[] bytes, int from, int to) {
    for (int at = from; at < to; at += Long.BYTES) {
      long marks = marks((long) LONGS.get(bytes, at));
      if (marks != 0) {
        return Math.min(to, at + (Long.numberOfTrailingZeros(marks) >>> 3));
      }
    }
    return to;
  }
}
