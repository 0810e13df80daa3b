package dev.millrace.model.catalog;

import java.nio.ByteBuffer;

/// A period during which a key's current version was one that has since been destroyed. The catalog
/// stores it as a general record under the id of the next newer history entry. The record therefore
/// contains no file name, follows moves, and is deleted with the history. Its value is the two
/// timestamps, each as 8 big-endian bytes. See `docs/design/files.md`.
///
/// @param toMillis exclusive
public record HistoryGap(long fromMillis, long toMillis) {
  public static final String KIND = "history-gap";

  /// The key of the record for the time before an upgrade, in which no gaps were recorded.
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
