package dev.millrace.sql.csv;

import dev.millrace.tables.Source;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// Caches a small file that is read from the start several times. The bytes are held by a weak
/// reference, so they last until the next garbage collection. Not thread-safe.
final class CachedSource implements Source {
  private final Source file;
  private WeakReference<@Nullable Source> cache = new WeakReference<>(null);

  CachedSource(Source file) {
    this.file = file;
  }

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long sizeBytes() {
    return file.sizeBytes();
  }

  @Override
  public int read(long position, byte[] target, int offset, int length) {
    Source bytes = cache.get();
    if (bytes == null) {
      bytes = Source.of(name(), file.bytes(0, Math.toIntExact(sizeBytes())));
      cache = new WeakReference<>(bytes);
    }
    return bytes.read(position, target, offset, length);
  }
}
