package dev.millrace.base;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Helpers for waiting and for handling interrupts. Unless they throw InterruptedException, they
/// leave the thread's interrupt flag set after an interrupt.
public final class Waits {
  private Waits() {}

  /// An interruptible blocking operation.
  @FunctionalInterface
  public interface Wait {
    void await() throws InterruptedException;
  }

  /// Calls `wait` until it returns without being interrupted. Use this to wait for work that still
  /// uses a resource which the caller is about to release.
  public static void uninterrupted(Wait wait) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          wait.await();
          return;
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Waits for a task to end, without being interruptible.
  ///
  /// @return the task's exception, or empty if it didn't fail
  public static Optional<Throwable> forEnd(Future<?> task) {
    uninterrupted(() -> {
      try {
        task.get();
      } catch (ExecutionException _) {
        // The failure is returned below.
      }
    });
    return task.state() == Future.State.FAILED
        ? Optional.of(task.exceptionNow())
        : Optional.empty();
  }

  /// Waits on `monitor`, which the caller holds, until `condition` is true. Whoever makes it true
  /// must notify the monitor.
  ///
  /// @return false if the time ran out first
  public static boolean until(
      Object monitor, BooleanSupplier condition, Duration timeout, Clock clock)
      throws InterruptedException {
    long endNanos = clock.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      long leftNanos = endNanos - clock.nanoTime();
      if (leftNanos <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(monitor, leftNanos);
    }
    return true;
  }

  /// Sleeps before a retry.
  ///
  /// @param what the subject with which the error message starts
  /// @throws MillraceException INTERRUPTED
  public static void pause(String what, Duration time) {
    try {
      Thread.sleep(time); // NOLINT: polling, as no event says when a node is ready
    } catch (InterruptedException e) {
      throw interrupted(what + ": interrupted while waiting: try again", e);
    }
    // Others may have changed the catalog (the metadata database) during the pause. Make this
    // thread's next query check again that the replica it reads is up to date.
    ReadScope.expire();
  }

  /// Sets the interrupt flag of the thread again, and returns INTERRUPTED for the caller to throw.
  public static MillraceException interrupted(String message, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new MillraceException(ErrorCode.INTERRUPTED, message, cause);
  }
}
