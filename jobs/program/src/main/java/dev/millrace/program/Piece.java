package dev.millrace.program;

import dev.millrace.base.Check;

/// A range of the concatenated inputs that one task processes.
///
/// The scheduler also gives a piece to each task of a later stage. Such a piece is only nominal: it
/// is an equal share of the previous stage's output, and doesn't determine what the task reads.
///
/// @param task the piece's zero-based position in the output order
/// @param offset the position of the first byte in the concatenated inputs
/// @param lengthBytes in the first stage, 0 only when all inputs are empty
public record Piece(int task, long offset, long lengthBytes) {
  public Piece {
    Check.that(task >= 0 && offset >= 0 && lengthBytes >= 0, "piece %d at %d", task, offset);
  }

  public long end() {
    return offset + lengthBytes;
  }
}
