package dev.millrace.instructions;

import dev.millrace.base.Bytes;
import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import dev.millrace.model.TaskResult;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Computes a digest such as MD5 or SHA-256 for each input of a job. Digests of parts can't be
/// combined, so inputs are never split. Each task returns its inputs' indexes and digests as its
/// *state*, and `reduce` prints them.
///
/// @param algorithm the JDK's name for the algorithm
record DigestCall(String algorithm) implements SummaryCall {
  /// Lets a later job reuse a task's digests although the same files are at other positions in its
  /// input list. `indexShift` is added to each input index in the state.
  @Override
  public Optional<Bytes> stateForShiftedInputs(Bytes state, int indexShift) {
    int segmentBytes = Integer.BYTES + Digests.forAlgorithm(algorithm).getDigestLength();
    return Optional.of(SegmentStates.withShiftedInputs(state, segmentBytes, indexShift));
  }

  @Override
  public boolean readsUntilEnd() {
    return true;
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) {
    MessageDigest digest = Digests.forAlgorithm(algorithm);
    byte[] buffer = context.buffer();
    int segmentBytes = Integer.BYTES + digest.getDigestLength();
    ByteBuffer state = ByteBuffer.allocate(input.segments().size() * segmentBytes);
    for (Segment segment : input.segments()) {
      if (segment.lengthBytes() == 0) {
        continue; // Empty segments get no record in the task's state.
      }
      long position = 0;
      int n;
      while ((n = input.read(segment, position, buffer, 0, buffer.length)) > 0) {
        digest.update(buffer, 0, n);
        position += n;
      }
      state.putInt(segment.input()).put(digest.digest());
    }
    return Bytes.copyOf(state.array(), 0, state.position());
  }

  @Override
  public void reduce(
      List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream jobResult)
      throws IOException {
    byte[] emptyDigest = Digests.forAlgorithm(algorithm).digest();
    byte[][] digests = new byte[inputs.size()][];
    Arrays.fill(digests, emptyDigest); // for empty inputs
    for (TaskResult result : results) {
      ByteBuffer state = ByteBuffer.wrap(result.state().toArray());
      while (state.hasRemaining()) {
        int input = state.getInt();
        digests[input] = new byte[emptyDigest.length];
        state.get(digests[input]);
      }
    }
    for (int i = 0; i < digests.length; i++) {
      ChecksumLine.print(jobResult, Text.hex(digests[i]), inputs.get(i).label());
    }
  }
}
