package dev.millrace.catalog.raft;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.net.Registration;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread that runs a step immediately, and again after each pause or when it is woken. It is
/// never interrupted, because an interrupt in the middle of a step would close the Raft server's
/// files.
final class Ticker implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);
  static final Duration PAUSE = Duration.ofMillis(250);

  private final Semaphore woken = new Semaphore(0);
  private final Thread thread;
  private final Duration pause;
  private volatile boolean closed;

  Ticker(String name, Runnable step) {
    this(name, PAUSE, step);
  }

  /// @param pause the pause after a successful step. A failed step is retried after [#PAUSE]
  Ticker(String name, Duration pause, Runnable step) {
    this.pause = pause;
    thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> run(name, step));
  }

  void start() {
    thread.start();
  }

  private void run(String name, Runnable step) {
    while (!closed) {
      Duration next = PAUSE;
      try {
        step.run();
        next = pause;
      } catch (MillraceException e) {
        LOG.info("event=master-step-failed task={} reason=\"{}\"", name, e.getMessage());
      } catch (RuntimeException e) {
        LOG.warn("event=master-step-failed task={} reason=\"{}\"", name, e.toString(), e);
      }
      long millis = next.toMillis();
      Waits.uninterrupted(() -> {
        if (woken.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
          woken.drainPermits();
        }
      });
    }
  }

  void wake() {
    woken.release();
  }

  /// Stops the thread, after waiting for the current step to finish.
  @Override
  public void close() {
    closed = true;
    wake();
    Waits.uninterrupted(thread::join);
  }
}
