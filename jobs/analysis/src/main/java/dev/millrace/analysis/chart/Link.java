package dev.millrace.analysis.chart;

import java.nio.ByteBuffer;

/// A pointer into a chart file, with the time of the first entry that it leads to. It points either
/// to a block of entries, or to a page, which is a list of links to blocks.
record Link(long firstMicros, long offset, int length) {
  static final int BYTES = 20;

  static Link read(ByteBuffer from) {
    return new Link(from.getLong(), from.getLong(), from.getInt());
  }

  void write(ByteBuffer to) {
    to.putLong(firstMicros).putLong(offset).putInt(length);
  }
}
