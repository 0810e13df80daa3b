package dev.millrace.worker.data;

import dev.millrace.model.StoredVersion;
import dev.millrace.program.StoredFile;
import java.io.OutputStream;

/// A stored file version that a task may read. Each transfer opens its own reader, so this is
/// thread-safe.
public record DataFile(TaskData data, StoredVersion version) implements StoredFile {
  @Override
  public long sizeBytes() {
    return version.sizeBytes();
  }

  @Override
  public void transferTo(long offset, long length, OutputStream sink) {
    // Keep the data from being freed during the read, because the job may not protect this version.
    data.retain(version);
    data.open(version.stored()).transferTo(offset, length, sink);
  }
}
