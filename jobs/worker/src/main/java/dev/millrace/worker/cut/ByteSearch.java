package dev.millrace.worker.cut;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds and counts one byte value, eight bytes at a step (Warren, Hacker's Delight, section 6-1).
public final class ByteSearch {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f7f7f7f7f7f7f7fL;

  private ByteSearch() {}

  /// Returns the first index of `value` in `from..to`, or `to` if there is none.
  public static int indexOf(byte[] bytes, int from, int to, char value) {
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      long found = matches(bytes, at, value);
      if (found != 0) {
        return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
      }
    }
    while (at < to && bytes[at] != value) {
      at++;
    }
    return at;
  }

  static int count(byte[] bytes, int length, char value) {
    int count = 0;
    int at = 0;
    for (; at <= length - Long.BYTES; at += Long.BYTES) {
      count += Long.bitCount(matches(bytes, at, value));
    }
    for (; at < length; at++) {
      count += bytes[at] == value ? 1 : 0;
    }
    return count;
  }

  /// Returns a word with the highest bit set in each byte that equals `value`.
  private static long matches(byte[] bytes, int at, char value) {
    // The XOR turns each matching byte into zero. Adding 0x7f to a byte's low seven bits sets its
    // high bit unless they are all zero, and `| word` covers the high bit itself. So only a zero
    // byte ends up without its high bit, and the result is the inverse of those bits.
    long word = (long) WORDS.get(bytes, at) ^ (ONES * value);
    return ~(((word & LOW_BITS) + LOW_BITS) | word | LOW_BITS);
  }
}
