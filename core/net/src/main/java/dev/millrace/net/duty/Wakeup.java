package dev.millrace.net.duty;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Tells one waiting thread that there may be work. A signal is remembered until the next wait, so
/// it isn't lost if it arrives after the thread has checked for work. Thread-safe.
public final class Wakeup {
  private final Semaphore signals = new Semaphore(0);

  /// Call this after making the change that the thread should see. It never blocks.
  public void signal() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  /// Waits for a signal or the timeout. The caller must then check for work.
  public void await(Duration timeout) throws InterruptedException {
    if (signals.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      signals.drainPermits();
    }
  }
}
