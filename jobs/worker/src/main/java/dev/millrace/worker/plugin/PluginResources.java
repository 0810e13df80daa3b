package dev.millrace.worker.plugin;

import dev.millrace.base.MillraceException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The reusable objects, such as buffers, that plug-ins cache between successive tasks on a worker.
/// Only one task at a time may use an instance.
final class PluginResources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PluginResources.class);

  private final Map<Plugin, Kept> byPlugin = new HashMap<>();

  /// One plug-in's resources. Only the thread of the running call may use them.
  static final class Kept {
    private final Map<Class<?>, AutoCloseable> resources = new HashMap<>();

    /// Returns the resource of a type, creating it if necessary. Returns null if the plug-in's
    /// supplier does.
    <T extends AutoCloseable> T get(Class<T> type, Supplier<T> make) {
      return type.cast(resources.computeIfAbsent(type, _ -> make.get()));
    }

    private boolean close() throws Exception {
      for (AutoCloseable resource : resources.values()) {
        resource.close();
      }
      return true;
    }
  }

  Kept of(Plugin plugin) {
    return byPlugin.computeIfAbsent(plugin, _ -> new Kept());
  }

  @Override
  public void close() {
    byPlugin.forEach((plugin, kept) -> {
      if (kept.resources.isEmpty()) {
        return;
      }
      try {
        new PluginInvocation<Boolean>(plugin, "", "closing what it kept")
            .runWithTimeout(kept::close);
      } catch (MillraceException e) {
        LOG.warn("event=slot-close-failed plugin={} reason=\"{}\"", plugin.jar(), e.getMessage());
      }
    });
    byPlugin.clear();
  }
}
