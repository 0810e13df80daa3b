package dev.millrace.sql.job;

import dev.millrace.program.StoredFile;
import dev.millrace.tables.Source;
import java.io.ByteArrayOutputStream;

/// A stored file that both the engine and the table readers can read.
interface StoredSource extends StoredFile, Source {
  @Override
  default int read(long position, byte[] target, int offset, int length) {
    int count = Math.clamp(sizeBytes() - position, 0, length);
    if (count > 0) {
      var bytes = new ByteArrayOutputStream(count);
      transferTo(position, count, bytes);
      System.arraycopy(bytes.toByteArray(), 0, target, offset, count);
    }
    return count;
  }
}
