package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import java.nio.ByteBuffer;

/// Helpers for piece states that consist of one fixed-size record per segment. Each record begins
/// with the index of its input (4 bytes).
final class SegmentStates {
  private SegmentStates() {}

  /// Returns a state with the numbers of its inputs increased by `by`.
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
