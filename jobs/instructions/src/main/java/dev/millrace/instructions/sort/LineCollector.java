package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import java.io.IOException;

/// Receives the lines that the start of a pipeline prints for one piece. One thread at a time may
/// use it.
public interface LineCollector extends AutoCloseable {
  /// Adds whole lines, of which only the very last may lack its line feed.
  ///
  /// @param lines has space for that line feed, followed by [LineEnds#SPARE_BYTES]
  void add(byte[] lines, int length) throws IOException;

  /// Writes what is left, and returns the task's state.
  default Bytes finish() throws IOException {
    return Bytes.EMPTY;
  }

  @Override
  default void close() {}
}
