package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import java.nio.ByteBuffer;

/// Helpers for a task's *state* (the small intermediate result that it returns), when that consists
/// of one fixed-size record for each non-empty input range that the task read. Each record begins
/// with the index of its input (4 bytes).
final class SegmentStates {
  private SegmentStates() {}

  /// Returns a copy of the state in which every input index is increased by `by`. This lets a later
  /// job reuse the state although its inputs are at different positions.
  static Bytes withShiftedInputs(Bytes state, int recordBytes, int by) {
    if (by == 0) {
      return state;
    }
    ByteBuffer records = ByteBuffer.wrap(state.toArray());
    for (int at = 0; at < records.limit(); at += recordBytes) {
      records.putInt(at, records.getInt(at) + by);
    }
    return Bytes.copyOf(records.array());
  }
}
