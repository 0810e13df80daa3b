package dev.millrace.instructions;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.model.TaskResult;
import dev.millrace.plugin.Split;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Computes the CRC32C of each input file in parallel. Each task returns a small binary state with
/// a CRC for each segment (part of a file) that it read, and `reduce` combines these in order.
record Crc32cCall() implements SummaryCall {
  /// The size of one segment's record in a task's state: input index (4), CRC32C (4), length (8).
  private static final int SEGMENT_BYTES = 16;

  @Override
  public Split split() {
    return new Split.Bytes(ByteUnits.MIB);
  }

  @Override
  public Optional<Bytes> stateForShiftedInputs(Bytes state, int by) {
    return Optional.of(SegmentStates.withShiftedInputs(state, SEGMENT_BYTES, by));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) {
    byte[] buffer = context.buffer();
    CRC32C crc = new CRC32C();
    ByteBuffer state = ByteBuffer.allocate(input.segments().size() * SEGMENT_BYTES);
    for (Segment segment : input.segments()) {
      if (segment.lengthBytes() == 0) {
        continue; // Empty segments get no record in the task's state.
      }
      crc.reset();
      long position = 0;
      while (position < segment.lengthBytes()) {
        int n = input.read(segment, position, buffer, 0, buffer.length);
        crc.update(buffer, 0, n);
        position += n;
      }
      state.putInt(segment.input()).putInt((int) crc.getValue()).putLong(segment.lengthBytes());
    }
    return Bytes.copyOf(state.array(), 0, state.position());
  }

  @Override
  public void reduce(
      List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream jobResult)
      throws IOException {
    int[] crcs = new int[inputs.size()]; // the CRC32C of no bytes is 0
    for (TaskResult result : results) {
      ByteBuffer state = ByteBuffer.wrap(result.state().toArray());
      while (state.hasRemaining()) {
        int input = state.getInt();
        crcs[input] = CrcCombination.CRC32C.combine(crcs[input], state.getInt(), state.getLong());
      }
    }
    for (int i = 0; i < crcs.length; i++) {
      String hex = HexFormat.of().toHexDigits(crcs[i]);
      ChecksumLine.print(jobResult, hex, inputs.get(i).label());
    }
  }
}
