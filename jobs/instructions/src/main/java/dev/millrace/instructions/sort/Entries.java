package dev.millrace.instructions.sort;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// The array of small, fixed-size entries that is sorted instead of moving the lines themselves.
/// Each entry holds the start offset of a line, and a 64-bit *word* that encodes part of the line's
/// sort key (see [LineOrder]). Lines and entries share one byte array: the lines are at its
/// beginning, and the entries grow backwards from its end.
///
/// ```
/// memory   line line line … │ free │ … entry 2  entry 1  entry 0 │ spare
/// entry    word (8) start (4)
/// ```
final class Entries {
  /// The size of an entry.
  static final int BYTES = 12;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private final byte[] memory;

  /// The index of entry 0 in the array.
  private final int firstEntryOffset;

  private int count;

  Entries(byte[] memory) {
    this.memory = memory;
    this.firstEntryOffset = memory.length - LineEnds.SPARE_BYTES - BYTES;
  }

  byte[] memory() {
    return memory;
  }

  int count() {
    return count;
  }

  void clear() {
    count = 0;
  }

  /// Returns how many bytes would remain for lines if one more entry were added.
  int lineCapacityWithOneMoreEntry() {
    return firstEntryOffset - count * BYTES;
  }

  void add(long word, int start) {
    count++;
    set(count - 1, word, start);
  }

  private int offsetOf(int index) {
    return firstEntryOffset - index * BYTES;
  }

  long word(int index) {
    return (long) LONGS.get(memory, offsetOf(index));
  }

  int start(int index) {
    return (int) INTS.get(memory, offsetOf(index) + Long.BYTES);
  }

  void set(int index, long word, int start) {
    int place = offsetOf(index);
    LONGS.set(memory, place, word);
    INTS.set(memory, place + Long.BYTES, start);
  }

  void setWord(int index, long word) {
    LONGS.set(memory, offsetOf(index), word);
  }

  void swap(int one, int other) {
    long word = word(one);
    int start = start(one);
    set(one, word(other), start(other));
    set(other, word, start);
  }
}
