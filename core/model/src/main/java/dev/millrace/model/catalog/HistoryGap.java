package dev.millrace.model.catalog;

import java.nio.ByteBuffer;

/// A time in which a key showed versions that have since been destroyed. The catalog keeps it as a
/// general record under the id of the next newer entry. So it has no name, follows moves, and ends
/// with the history. The value has the two times in 8 bytes each, big-endian. See
/// `docs/design/files.md`.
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
