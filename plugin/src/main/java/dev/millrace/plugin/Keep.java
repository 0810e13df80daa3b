package dev.millrace.plugin;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Implements `Piece.kept` for `Rehearsal`, the test harness for plug-ins. It caches one object per
/// type, so that it is reused between the pieces of a test run.
final class Keep implements AutoCloseable {
  private final Map<Class<?>, AutoCloseable> objectsByType = new HashMap<>();

  <T extends AutoCloseable> T get(Class<T> type, Supplier<T> make) {
    return type.cast(objectsByType.computeIfAbsent(type, _ -> make.get()));
  }

  @Override
  public void close() throws IOException {
    for (AutoCloseable thing : objectsByType.values()) {
      try {
        thing.close();
      } catch (Exception e) {
        throw new IOException("something kept can't be closed: " + e.getMessage(), e);
      }
    }
  }
}
