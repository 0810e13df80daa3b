package dev.millrace.model;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import java.util.Map;
import java.util.Optional;

/// The result of a finished task: its part of the answer, by reference.
///
/// @param inputOffset first byte of its piece in what its stage reads
/// @param inputBytes length of its piece
/// @param output its sealed part of the stage's output; without extents when it wrote nothing
/// @param counters the figures that the program returned, by name
/// @param state a value for the step that combines the results, for example the state of a digest
/// @param slot of its worker in which it computed last, from 1; 0 when that is not known
/// @param evidence only for a piece of a job with volunteers
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public record TaskResult(
    TaskId id,
    long inputOffset,
    long inputBytes,
    Manifest output,
    Map<String, Long> counters,
    Bytes state,
    NodeId node,
    long elapsedMillis,
    int slot,
    Optional<Evidence> evidence) {
  private static final int OBJECT_BYTES = 512;
  private static final int ENTRY_BYTES = 64;

  /// The largest state. It is stored in a row of the catalog.
  public static final long STATE_BYTES = ByteUnits.MIB;

  public TaskResult {
    counters = Map.copyOf(counters);
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public TaskResult(
      TaskId id,
      long inputOffset,
      long inputBytes,
      Manifest output,
      Map<String, Long> counters,
      Bytes state,
      NodeId node,
      long elapsedMillis,
      int slot) {
    this(
        id,
        inputOffset,
        inputBytes,
        output,
        counters,
        state,
        node,
        elapsedMillis,
        slot,
        Optional.empty());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public TaskResult(
      TaskId id,
      long inputOffset,
      long inputBytes,
      Manifest output,
      Map<String, Long> counters,
      Bytes state,
      NodeId node,
      long elapsedMillis) {
    this(id, inputOffset, inputBytes, output, counters, state, node, elapsedMillis, 0);
  }

  /// The approximate size of the result on the heap. It takes less in a message.
  public long weightBytes() {
    long entries = (long) output.extents().size() + counters.size();
    return OBJECT_BYTES + entries * ENTRY_BYTES + state.length();
  }

  public int stage() {
    return id.stage();
  }

  /// Position in the order of the stage's output, from 0.
  public int task() {
    return id.task();
  }

  public TaskResult with(Evidence other) {
    return new TaskResult(
        id,
        inputOffset,
        inputBytes,
        output,
        counters,
        state,
        node,
        elapsedMillis,
        slot,
        Optional.of(other));
  }
}
