package dev.millrace.cli;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.cli.command.Terminal;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/// Intercepts one occurrence of a signal so that it doesn't terminate the process. The next
/// occurrence has its usual effect. Thread-safe.
final class FirstInterrupt implements Terminal.Registration {
  private final String signal;

  /// The original signal handler, or null once it has been restored.
  @GuardedBy("this")
  private @Nullable Object originalHandler;

  private FirstInterrupt(String signal) {
    this.signal = signal;
  }

  /// Runs an action instead of the usual handler the next time that a signal arrives.
  ///
  /// @param signal the signal's name without `SIG`
  /// @param action runs on another thread, after the usual handler has been restored
  static Terminal.Registration interceptOnce(String signal, Runnable action) {
    FirstInterrupt first = new FirstInterrupt(signal);
    first.register(action);
    return first;
  }

  // The JDK has no supported API for signals, so this uses JLine, which the progress bar already
  // depends on.
  private synchronized void register(Runnable action) {
    originalHandler =
        Signals.register(
            signal,
            () -> {
              close();
              action.run();
            });
  }

  @Override
  public synchronized void close() {
    if (originalHandler != null) {
      Signals.unregister(signal, originalHandler);
      originalHandler = null;
    }
  }
}
