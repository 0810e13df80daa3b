package dev.millrace.recovery;

import dev.millrace.base.BlockInput;
import dev.millrace.content.ContentReader;

/// A stream over stored content, from its beginning.
final class ReaderStream extends BlockInput {
  private final ContentReader reader;
  private long position;

  ReaderStream(ContentReader reader) {
    this.reader = reader;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    int count = (int) Math.min(length, reader.sizeBytes() - position);
    if (count == 0) {
      return length == 0 ? 0 : -1;
    }
    reader.read(position, target, offset, count);
    position += count;
    return count;
  }
}
