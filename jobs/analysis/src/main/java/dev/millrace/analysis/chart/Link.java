package dev.millrace.analysis.chart;

import java.nio.ByteBuffer;

/// A pointer to a block or page in a chart file, with the time of its first entry.
record Link(long firstMicros, long offset, int length) {
  static final int BYTES = 20;

  static Link read(ByteBuffer from) {
    return new Link(from.getLong(), from.getLong(), from.getInt());
  }

  void write(ByteBuffer to) {
    to.putLong(firstMicros).putLong(offset).putInt(length);
  }
}
