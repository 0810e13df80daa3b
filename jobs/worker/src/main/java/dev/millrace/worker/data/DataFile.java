package dev.millrace.worker.data;

import dev.millrace.model.Stored;
import dev.millrace.program.StoredFile;
import java.io.OutputStream;

/// A version that an attempt may read. Each transfer has a reader of its own, so it is thread-safe.
public record DataFile(TaskData data, Stored stored) implements StoredFile {
  @Override
  public long sizeBytes() {
    return stored.sizeBytes();
  }

  @Override
  public void transferTo(long offset, long length, OutputStream sink) {
    data.open(stored).transferTo(offset, length, sink);
  }
}
