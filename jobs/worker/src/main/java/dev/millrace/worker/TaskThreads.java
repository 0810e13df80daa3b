package dev.millrace.worker;

import dev.millrace.base.Waits;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The thread pool for a worker's tasks. A thread that doesn't return from a plug-in counts as
/// *lost*, and is replaced. Thread-safe.
final class TaskThreads {
  private static final long IDLE_SECONDS = 30;
  private static final long POLL_MILLIS = 50;

  private final int maxThreads;
  private final ThreadPoolExecutor pool;

  /// @param maxThreads the maximum number of threads, not counting lost ones
  TaskThreads(int maxThreads) {
    this.maxThreads = maxThreads;
    this.pool =
        new ThreadPoolExecutor(
            maxThreads,
            maxThreads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // bounded by the worker's task limit
            Thread.ofPlatform()
                .daemon()
                .inheritInheritableThreadLocals(false)
                .name("worker-", 0)
                .factory());
    pool.allowCoreThreadTimeOut(true);
  }

  /// @throws java.util.concurrent.RejectedExecutionException after [#shutdown]
  void execute(Runnable work) {
    pool.execute(work);
  }

  /// Grows the pool to replace a lost thread.
  synchronized void replaceLostThread() {
    pool.setMaximumPoolSize(pool.getMaximumPoolSize() + 1);
    pool.setCorePoolSize(pool.getMaximumPoolSize());
  }

  /// Shrinks the pool again after a lost thread has returned.
  synchronized void shrinkAfterReturn() {
    pool.setCorePoolSize(pool.getMaximumPoolSize() - 1);
    pool.setMaximumPoolSize(pool.getCorePoolSize());
  }

  /// Accepts no more work.
  void shutdown() {
    pool.shutdown();
  }

  boolean isShutDown() {
    return pool.isShutdown();
  }

  /// Waits after [#shutdown] until only lost threads are left.
  void awaitEnd() {
    while (busy()) {
      // Each call of `shutdown` wakes all idle threads, so that they exit. By itself, the pool
      // tries to wake only one thread at a time, and gets no further if it picks a lost one.
      pool.shutdown();
      Waits.uninterrupted(() -> pool.awaitTermination(POLL_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /// Whether work is queued, or a thread that isn't lost is still alive. The number of lost threads
  /// is the amount by which the pool has grown beyond `maxThreads`.
  private synchronized boolean busy() {
    return !pool.getQueue().isEmpty()
        || pool.getPoolSize() > pool.getMaximumPoolSize() - maxThreads;
  }
}
