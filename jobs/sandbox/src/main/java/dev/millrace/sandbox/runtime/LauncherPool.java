package dev.millrace.sandbox.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.os.ProcessStarter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A pool of idle [Launcher]s, which are helper processes that start sandboxed programs. It never
/// holds more than the peak number of concurrent programs. A launcher sees none of its programs'
/// data, so all jobs share the pool. Thread-safe.
final class LauncherPool implements AutoCloseable {
  private final ProcessStarter starter;

  /// The idle launchers, most recently used first.
  @GuardedBy("this")
  private final Deque<Launcher> idle = new ArrayDeque<>();

  /// How many launchers have stayed idle since the last call of [#removeIdle].
  @GuardedBy("this")
  private int idleSinceLastSweep;

  @GuardedBy("this")
  private boolean closed;

  LauncherPool(ProcessStarter starter) {
    this.starter = starter;
  }

  /// Borrows a launcher. It returns to the pool when the cleanup actions in `cleanup` are run.
  Launcher take(CleanupSteps cleanup) throws IOException {
    Launcher waiting = poll();
    Launcher taken = waiting != null ? waiting : new Launcher(starter);
    cleanup.add(() -> {
      if (!offer(taken)) {
        taken.close();
      }
    });
    return taken;
  }

  private synchronized @Nullable Launcher poll() {
    idle.removeIf(launcher -> !launcher.isReady());
    Launcher first = idle.poll();
    idleSinceLastSweep = Math.min(idleSinceLastSweep, idle.size());
    return first;
  }

  private synchronized boolean offer(Launcher launcher) {
    return !closed && launcher.isReady() && idle.offerFirst(launcher);
  }

  /// Stops the launchers that weren't needed since the last call.
  synchronized void removeIdle() {
    for (int i = 0; i < idleSinceLastSweep; i++) {
      idle.removeLast().close();
    }
    idleSinceLastSweep = idle.size();
  }

  @Override
  public synchronized void close() {
    closed = true;
    idleSinceLastSweep = idle.size();
    removeIdle();
  }
}
