package dev.millrace.worker.executable;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.program.StoredFile;
import dev.millrace.worker.FakeContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The context of a task that can read the archives of environments.
final class StoredArchives extends FakeContext {
  private final Map<ObjectRef, byte[]> archives = new HashMap<>();

  final Map<String, Long> counters = new HashMap<>();

  @Override
  public void addToCounter(String counter, long amount) {
    counters.merge(counter, amount, Long::sum);
  }

  /// Stores a new version of `lab/env`.
  ObjectRef store(byte[] archive) {
    var version = new VersionId(new Id128(1, archives.size()));
    var name = new ObjectRef(new BucketName("lab"), new ObjectKey("env"), Optional.of(version));
    archives.put(name, archive);
    return name;
  }

  @Override
  public StoredFile openWith(ObjectRef file) {
    byte[] bytes = Objects.requireNonNull(archives.get(file));
    return new StoredFile() {
      @Override
      public long sizeBytes() {
        return bytes.length;
      }

      @Override
      public void transferTo(long offset, long length, OutputStream sink) {
        try {
          sink.write(bytes, (int) offset, (int) length);
        } catch (IOException e) {
          throw new MillraceException(ErrorCode.IO_ERROR, "sink", e);
        }
      }
    };
  }
}
