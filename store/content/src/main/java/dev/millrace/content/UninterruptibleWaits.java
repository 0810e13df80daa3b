package dev.millrace.content;

import dev.millrace.base.Waits;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Waits for tasks without being interruptible, because a buffer can't be reused until the task
/// that uses it has ended. The interrupt flag is preserved.
final class UninterruptibleWaits {
  private UninterruptibleWaits() {}

  /// Waits for a task to end.
  ///
  /// @return the task's exception, or empty if it didn't fail
  static Optional<Throwable> forEnd(Future<?> task) {
    Waits.uninterrupted(() -> {
      try {
        task.get();
      } catch (ExecutionException e) {
        // The failure is returned below.
      }
    });
    return task.state() == Future.State.FAILED
        ? Optional.of(task.exceptionNow())
        : Optional.empty();
  }
}
