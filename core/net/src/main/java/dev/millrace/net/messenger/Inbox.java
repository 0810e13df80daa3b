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
/// Writing a byte to a pipe wakes the loop. That costs twenty times as much as queuing a task, so
/// it is done only while the loop is asleep.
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
      // A blocking channel is closed when an interrupted thread writes to it.
      pipe.sink().configureBlocking(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Readable when the loop has something to do.
  SelectableChannel wakeupChannel() {
    return pipe.source();
  }

  /// Adds a task, and waits for room if the inbox is full.
  ///
  /// @return false when the loop has ended, or soon will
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

  /// Runs the queued tasks. This method and the ones below are confined to the event loop thread.
  void run() {
    for (int i = 0; i < CAPACITY; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        return;
      }
      task.run();
    }
  }

  /// Notes that the loop is about to sleep.
  ///
  /// @return false when there is something to do
  boolean fallAsleep() {
    asleep.set(true);
    return tasks.isEmpty() && !closed;
  }

  /// Whether no wakeup was sent since [#fallAsleep].
  boolean isAsleep() {
    return asleep.get();
  }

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
