package org.example.tally;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.plugin.InstructionException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts how often each value occurs. Millrace splits a job's input into *pieces*, which are
/// counted separately. Each piece returns its counts as a byte array called its *state*, and the
/// states are added up at the end. The counts must therefore stay small enough to fit in a state.
///
/// A value can be any sequence of bytes. It is held as a string with one character per byte (ISO
/// 8859-1).
final class Counts {
  /// The maximum number of distinct values.
  static final int VALUES = 10_000;

  /// The maximum length of one value.
  static final int VALUE_BYTES = 1000;

  /// Millrace limits the state of a piece to 1 MiB.
  private static final int STATE_BYTES = 1 << 20;

  /// The size of a value's count and length in the state.
  private static final int ROW_BYTES = Long.BYTES + Integer.BYTES;

  private final Map<String, Long> counts = new HashMap<>();
  private int stateBytes;

  /// A value and the number of times that it occurred.
  record Row(String value, long count) {}

  /// Adds `count` occurrences of a value.
  ///
  /// @throws InstructionException if there are too many distinct values, or they don't fit in a
  ///   state
  void add(String value, long count) {
    // The new total equals `count` only if the value hasn't been seen before.
    if (counts.merge(value, count, Long::sum) == count) {
      stateBytes += ROW_BYTES + value.length();
      if (counts.size() > VALUES || stateBytes > STATE_BYTES) {
        throw new InstructionException(
            "there are more than "
                + VALUES
                + " different values, or 1 MiB of them: tally a field that has fewer");
      }
    }
  }

  /// Returns the values, most frequent first. Ties are in descending byte order.
  List<Row> rows() {
    return counts.entrySet().stream()
        .map(entry -> new Row(entry.getKey(), entry.getValue()))
        .sorted(Comparator.comparingLong(Row::count).thenComparing(Row::value).reversed())
        .toList();
  }

  /// Writes each value as its count (8 bytes), its length (4 bytes) and its bytes. The values are
  /// sorted, so that two runs over the same piece return identical states.
  byte[] toState() {
    ByteBuffer state = ByteBuffer.allocate(stateBytes);
    for (Row row : rows()) {
      state.putLong(row.count()).putInt(row.value().length());
      state.put(row.value().getBytes(ISO_8859_1));
    }
    return state.array();
  }

  /// Adds the counts in a state that [#toState] wrote.
  void addState(byte[] state) {
    ByteBuffer left = ByteBuffer.wrap(state);
    while (left.hasRemaining()) {
      long count = left.getLong();
      byte[] value = new byte[left.getInt()];
      left.get(value);
      add(new String(value, ISO_8859_1), count);
    }
  }
}
