package dev.millrace.model.catalog;

import java.nio.ByteBuffer;

/// A period for which a key's history can't say what the file contained, because the version that
/// was current then has since been permanently deleted.
///
/// The catalog stores the gap as a key-value record ([StoredRecord]) under the id of the next newer
/// version or delete marker. The record therefore contains no file name, follows moves, and is
/// deleted with the history. Its value is the two timestamps, each as 8 big-endian bytes.
///
/// @param toMillis exclusive
public record HistoryGap(long fromMillis, long toMillis) {
  public static final String KIND = "history-gap";

  /// The key of a special record that covers the time before the store was upgraded to a release
  /// that records gaps.
  public static final String UNRECORDED = "";

  public boolean contains(long millis) {
    return fromMillis <= millis && millis < toMillis;
  }

  /// The shortest gap that contains both.
  public HistoryGap span(HistoryGap other) {
    return new HistoryGap(
        Math.min(fromMillis, other.fromMillis), Math.max(toMillis, other.toMillis));
  }

  public byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(fromMillis).putLong(toMillis).array();
  }

  public static HistoryGap decode(StoredRecord record) {
    ByteBuffer value = ByteBuffer.wrap(record.value().toArray());
    return new HistoryGap(value.getLong(), value.getLong());
  }
}
