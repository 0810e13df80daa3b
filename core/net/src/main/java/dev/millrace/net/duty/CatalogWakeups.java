package dev.millrace.net.duty;

import dev.millrace.net.Registration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Wakes the tasks that wait for a catalog change. Thread-safe.
public final class CatalogWakeups {
  private final CopyOnWriteArrayList<Wakeup> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger sources = new AtomicInteger();

  CatalogWakeups() {}

  /// Promises to call [#signal] after every change, until the result is closed. Without such a
  /// promise, as on a gateway that has no catalog replica, the tasks keep polling.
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
  /// call.
  boolean listen(Wakeup listener) {
    return !listeners.addIfAbsent(listener) && sources.get() > 0;
  }

  void remove(Wakeup listener) {
    listeners.remove(listener);
  }
}
