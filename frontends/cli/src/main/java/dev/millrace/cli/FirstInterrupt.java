package dev.millrace.cli;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.cli.command.Terminal;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/// Keeps one signal from ending the process. The next one has its usual effect. Thread-safe.
final class FirstInterrupt implements Terminal.Registration {
  private final String signal;

  /// The handler to put back; null when it is in place.
  @GuardedBy("this")
  private @Nullable Object usual;

  private FirstInterrupt(String signal) {
    this.signal = signal;
  }

  /// @param signal its name without `SIG`
  /// @param action runs on another thread, after the usual handler is back
  static Terminal.Registration divert(String signal, Runnable action) {
    FirstInterrupt first = new FirstInterrupt(signal);
    first.register(action);
    return first;
  }

  // The JDK has no supported interface for signals. JLine comes with the progress bar.
  private synchronized void register(Runnable action) {
    usual =
        Signals.register(
            signal,
            () -> {
              close();
              action.run();
            });
  }

  @Override
  public synchronized void close() {
    if (usual != null) {
      Signals.unregister(signal, usual);
      usual = null;
    }
  }
}
