package dev.millrace.content;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// A read that runs in the background. The buffer that it fills may be reused only after [#finish]
/// has returned.
///
/// The data goes into that buffer, so the read's result is only its outcome: empty on success, or
/// else a failure of type `T`. An exception from the read is treated as a bug.
final class ReadAhead<T> {
  private final FutureTask<Optional<T>> task;

  private ReadAhead(FutureTask<Optional<T>> task) {
    this.task = task;
  }

  static <T> ReadAhead<T> start(Callable<Optional<T>> read) {
    FutureTask<Optional<T>> task = new FutureTask<>(read);
    Thread.ofVirtual().name("millrace-read-ahead").start(task);
    return new ReadAhead<>(task);
  }

  /// Runs a read to completion on the caller's thread.
  static <T> ReadAhead<T> runInline(Callable<Optional<T>> read) {
    FutureTask<Optional<T>> task = new FutureTask<>(read);
    task.run();
    return new ReadAhead<>(task);
  }

  Optional<T> await() {
    try {
      return task.get();
    } catch (InterruptedException e) {
      throw Waits.interrupted("read: interrupted while waiting for storage: try again", e);
    } catch (ExecutionException e) {
      throw new MillraceException(
          ErrorCode.BUG, "read: failed (" + e.getCause() + "): report it", e);
    }
  }

  /// Waits uninterruptibly until the read has stopped using its buffer.
  void finish() {
    // Ignore any failure here. `await` reports it, unless the transfer has already failed.
    Waits.forEnd(task);
  }
}
