package dev.millrace.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;

/// The workers of a standalone node: its own worker, and those of volunteers (PCs that contribute
/// spare CPU time). Thread-safe.
public final class LocalWorkers implements Workers {
  @GuardedBy("this")
  private final List<Worker> workers = new ArrayList<>();

  @GuardedBy("this")
  private final List<Workers.Listener> listeners = new ArrayList<>();

  /// Makes a worker available to the balancer (job scheduler) until the registration is closed. The
  /// worker's advertised capacity (`offer`) must not change.
  public synchronized Registration add(Worker worker) {
    workers.add(worker);
    listeners.forEach(listener -> listener.offered(worker));
    return () -> remove(worker);
  }

  private synchronized void remove(Worker worker) {
    if (workers.remove(worker)) {
      listeners.forEach(listener -> listener.lost(worker.offer().node()));
    }
  }

  @Override
  public synchronized Registration watch(Workers.Listener listener) {
    listeners.add(listener);
    workers.forEach(listener::offered);
    return () -> forget(listener);
  }

  private synchronized void forget(Workers.Listener listener) {
    listeners.remove(listener);
  }
}
