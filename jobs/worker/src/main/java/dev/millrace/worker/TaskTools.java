package dev.millrace.worker;

import dev.millrace.base.ByteUnits;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A buffer and other resources that are expensive to create, and are therefore reused by
/// successive tasks. Only one task uses them at a time.
final class TaskTools implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskTools.class);
  private static final int BUFFER_BYTES = (int) ByteUnits.MIB;

  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final Map<Class<?>, AutoCloseable> kept = new HashMap<>();

  byte[] buffer() {
    return buffer;
  }

  <T extends AutoCloseable> T cached(Class<T> type, Supplier<T> factory) {
    return type.cast(kept.computeIfAbsent(type, _ -> factory.get()));
  }

  @Override
  public void close() {
    for (AutoCloseable resource : kept.values()) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.warn("event=tools-close-failed resource={}", resource.getClass().getName(), e);
      }
    }
  }
}
