package dev.millrace.net;

import dev.millrace.base.Waits;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread that does one thing again and again, with a pause after each time. A failure is logged,
/// and the next time comes as ever.
public final class Periodic implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Periodic.class);

  private final Thread thread;

  /// Starts.
  ///
  /// @param name of the thread and in the log
  public Periodic(String name, Duration pause, Runnable action) {
    this(Thread.ofVirtual(), name, pause, action);
  }

  /// Starts on a platform thread, for an action that calls a disk. A virtual thread would keep its
  /// carrier while the disk hangs.
  public static Periodic atDisks(String name, Duration pause, Runnable action) {
    return new Periodic(Thread.ofPlatform().daemon(), name, pause, action);
  }

  private Periodic(Thread.Builder builder, String name, Duration pause, Runnable action) {
    this.thread =
        builder
            .name("millrace-" + name)
            .start(() -> {
              try {
                while (true) {
                  // A virtual thread that sleeps costs less than a scheduler's pool.
                  Thread.sleep(pause);
                  once(name, action);
                }
              } catch (InterruptedException e) {
                // Closed.
              }
            });
  }

  private static void once(String name, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        LOG.warn("event=upkeep-failed task={} reason=\"{}\"", name, e.toString());
      }
    }
  }

  /// Stops and waits for the end of what is being done.
  @Override
  public void close() {
    thread.interrupt();
    Waits.uninterrupted(thread::join);
  }
}
