package dev.millrace.net.duty;

import dev.millrace.net.Registration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Wakes the background tasks that are waiting for a change in the catalog (the metadata database),
/// so that they don't have to poll it. Thread-safe.
public final class CatalogWakeups {
  private final CopyOnWriteArrayList<Wakeup> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger sources = new AtomicInteger();

  CatalogWakeups() {}

  /// Registers a source of signals. The caller promises to call [#signal] after every catalog
  /// change, until it closes the returned registration. Without a source, as on a gateway that has
  /// no catalog replica, the tasks keep polling.
  public Registration enable() {
    sources.incrementAndGet();
    return () -> {
      sources.decrementAndGet();
      signal();
    };
  }

  /// Reports a change that queries can already see. It never blocks.
  public void signal() {
    listeners.forEach(Wakeup::signal);
  }

  /// Adds a listener, and returns whether it has been notified of every change since the previous
  /// call, so that its task may sleep until the next signal. That is false for a new listener,
  /// which may have missed a change before it was added, and while there is no source of signals.
  boolean listen(Wakeup listener) {
    return !listeners.addIfAbsent(listener) && sources.get() > 0;
  }

  void remove(Wakeup listener) {
    listeners.remove(listener);
  }
}
