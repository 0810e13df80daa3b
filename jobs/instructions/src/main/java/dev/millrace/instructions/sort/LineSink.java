package dev.millrace.instructions.sort;

import java.io.IOException;

/// Receives lines one at a time.
interface LineSink {
  /// Receives a line. `end` is the index just after its terminator.
  void line(byte[] bytes, int start, int end) throws IOException;
}
