package dev.millrace.program;

import dev.millrace.base.Check;

/// The part of one input file that belongs to a [Piece], which is the range of a job's input that
/// one task processes.
///
/// @param input the zero-based position of the input in the job
/// @param label the name under which the input appears in results
/// @param offset the position of the segment's first byte within the input
/// @param lengthBytes 0 for an empty input, or if the input is split at lines and none of its lines
///   begins in this piece
public record Segment(int input, String label, long offset, long lengthBytes) {
  public Segment {
    Check.that(input >= 0 && offset >= 0 && lengthBytes >= 0, "segment %d+%d", offset, lengthBytes);
  }
}
