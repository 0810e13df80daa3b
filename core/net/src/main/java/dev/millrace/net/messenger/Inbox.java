package dev.millrace.net.messenger;

import dev.millrace.base.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A bounded queue of tasks that other threads submit to the event loop. Tasks run in order, and
/// submitters block while the queue is full.
///
/// The loop sleeps by polling its sockets together with a pipe, so writing a byte to that pipe
/// wakes it. That costs twenty times as much as queuing a task, so it is done only while the loop
/// is asleep. The loop calls [#fallAsleep] before it polls, and [#wakeUp] afterwards.
final class Inbox {
  private static final int CAPACITY = 4096;

  private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(CAPACITY);
  private final AtomicBoolean asleep = new AtomicBoolean();
  private final Pipe pipe;
  private volatile boolean closed;

  Inbox() {
    try {
      pipe = Pipe.open();
      pipe.source().configureBlocking(false);
      // Make the writing end non-blocking too, because Java closes a blocking channel if an
      // interrupted thread writes to it.
      pipe.sink().configureBlocking(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the channel for the loop to poll. It becomes readable when the loop is woken.
  SelectableChannel wakeupChannel() {
    return pipe.source();
  }

  /// Adds a task. If the queue is full, waits for space, and checks every second whether the inbox
  /// has been closed.
  ///
  /// @return false if the inbox is closed, in which case the task may never run
  boolean put(Runnable task) {
    boolean[] queued = {false};
    Waits.uninterrupted(() -> {
      while (!closed && !queued[0]) {
        queued[0] = tasks.offer(task, 1, TimeUnit.SECONDS);
      }
    });
    if (closed) {
      return false;
    }
    wakeLoop();
    return true;
  }

  /// Adds a task without blocking, for use on ZeroMQ's own thread. The task is dropped if the queue
  /// is full.
  void offer(Runnable task) {
    if (tasks.offer(task)) {
      wakeLoop();
    }
  }

  void close() {
    closed = true;
    wakeLoop();
  }

  private void wakeLoop() {
    if (asleep.compareAndSet(true, false)) {
      try {
        pipe.sink().write(ByteBuffer.allocate(1));
      } catch (IOException e) {
        if (!closed) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  boolean isClosed() {
    return closed;
  }

  /// Runs the queued tasks, but at most `CAPACITY`, so that a constant stream of tasks can't starve
  /// the loop's other work. This method and the ones below are confined to the event loop thread.
  void run() {
    for (int i = 0; i < CAPACITY; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        return;
      }
      task.run();
    }
  }

  /// Notes that the loop is about to sleep. The flag is set before the queue is checked, so a task
  /// that is added concurrently is either seen here or causes a wakeup.
  ///
  /// @return false if the loop must not sleep, because a task is queued or the inbox is closed
  boolean fallAsleep() {
    asleep.set(true);
    return tasks.isEmpty() && !closed;
  }

  /// Whether the loop has called [#fallAsleep], and hasn't been woken since.
  boolean isAsleep() {
    return asleep.get();
  }

  /// Notes that the loop is awake, and drains the wakeup bytes from the pipe.
  void wakeUp() {
    asleep.set(false);
    try {
      ByteBuffer bytes = ByteBuffer.allocate(16);
      while (pipe.source().read(bytes) > 0) {
        bytes.clear();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Closes the pipe, after the loop has ended.
  void dispose() throws IOException {
    pipe.source().close();
    pipe.sink().close();
  }
}
