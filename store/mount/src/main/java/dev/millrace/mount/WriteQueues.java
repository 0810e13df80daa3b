package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Runs the writes to each file on one thread, in the order of their offsets. Thread-safe.
///
/// The kernel flushes a file with many requests at once, which never overlap. They reach different
/// threads, and so lose their order. If each also kept its thread while it waited for its turn, one
/// slow upload would take all the threads of the mount. The kernel bounds the queues: it allows a
/// FUSE mount 1% of the machine's limit on dirty pages.
final class WriteQueues {
  /// How long a write waits for the one before it, which another thread may have received already.
  private static final Duration GAP_WAIT = Duration.ofSeconds(1);

  /// @param isEarly whether the file would prefer to get a lower offset first
  /// @param run performs the write and responds to the kernel
  record Write(long nodeId, long offset, BooleanSupplier isEarly, Runnable run) {}

  private static final class Queue {
    final PriorityBlockingQueue<Write> writes =
        new PriorityBlockingQueue<>(1, Comparator.comparingLong(Write::offset));

    /// Gets a permit whenever a write becomes the first in the queue.
    final Semaphore newFirst = new Semaphore(0);
  }

  /// A file has a queue while a thread is running its writes.
  @GuardedBy("this")
  private final Map<Long, Queue> queues = new HashMap<>();

  /// Queues a write. If no other thread is running that file's writes, this one runs them all.
  void submit(Write write) {
    Queue queue;
    synchronized (this) {
      boolean hasThread = queues.containsKey(write.nodeId());
      queue = queues.computeIfAbsent(write.nodeId(), _ -> new Queue());
      queue.writes.add(write);
      if (write.equals(queue.writes.peek())) {
        queue.newFirst.release();
      }
      if (hasThread) {
        return;
      }
    }
    do {
      next(queue).run().run();
    } while (!removeIfEmpty(write.nodeId(), queue));
  }

  private static Write next(Queue queue) {
    while (true) {
      queue.newFirst.drainPermits();
      Write first = Objects.requireNonNull(queue.writes.peek());
      if (!first.isEarly().getAsBoolean() || !awaitNewFirst(queue)) {
        return queue.writes.remove();
      }
    }
  }

  private static boolean awaitNewFirst(Queue queue) {
    try {
      return queue.newFirst.tryAcquire(GAP_WAIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized boolean removeIfEmpty(long nodeId, Queue queue) {
    return queue.writes.isEmpty() && queues.remove(nodeId, queue);
  }
}
