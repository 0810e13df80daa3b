package dev.millrace.backup.snapshot;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A small thread pool that is fed by one producer. Each thread has its own state, which holds its
/// buffers. It uses platform threads, because a target may block for a long time. The first failure
/// stops the work.
///
/// @param <S> the state of a thread
public final class WorkerPool<S> implements AutoCloseable {

  /// The number of threads, which depends on the heap because each needs two buffers of the size of
  /// a backup pack file. Using several lets one compute while others wait for a disk.
  private static final int THREADS =
      Math.clamp(Runtime.getRuntime().maxMemory() / (72 << 20), 1, 6);

  private static final int MAX_PENDING = 256;

  private final BlockingQueue<S> states = new ArrayBlockingQueue<>(THREADS);
  private final ExecutorService threads =
      Executors.newFixedThreadPool(
          THREADS, Thread.ofPlatform().daemon().name("millrace-backup-", 0).factory());

  /// Has `limit` permits. Each work item holds one from its submission until it has finished.
  private final Semaphore free;

  private final int limit;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile boolean closed;

  private WorkerPool(Supplier<S> newState, int limit) {
    this.limit = limit;
    this.free = new Semaphore(limit);
    Stream.generate(newState).limit(THREADS).forEach(states::add);
  }

  /// Creates a pool for work items that use a lot of memory while they are queued.
  public static <S> WorkerPool<S> withShortQueue(Supplier<S> newState) {
    return new WorkerPool<>(newState, 2 * THREADS);
  }

  /// Creates a pool for work items that may finish in microseconds.
  static <S> WorkerPool<S> withLongQueue(Supplier<S> newState) {
    return new WorkerPool<>(newState, MAX_PENDING);
  }

  /// Adds work, and blocks while the queue is full. Throws the failure of earlier work.
  public void submit(Consumer<S> work) {
    rethrow();
    if (!free.tryAcquire()) {
      // Wait until half the queue is free. Waiting for a single slot would wake this thread for
      // every item. Then keep one permit for this item, and return the others.
      free.acquireUninterruptibly(limit / 2);
      free.release(limit / 2 - 1);
    }
    threads.execute(() -> {
      S state = states.remove();
      try {
        if (failure.get() == null && !closed) {
          work.accept(state);
        }
      } catch (RuntimeException | Error e) {
        failure.compareAndSet(null, e);
      } finally {
        states.add(state);
        free.release();
      }
    });
  }

  /// Waits for all work, and returns the states. Throws the first failure.
  public List<S> await() {
    free.acquireUninterruptibly(limit);
    free.release(limit);
    rethrow();
    return List.copyOf(states);
  }

  private void rethrow() {
    switch (failure.get()) {
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case null, default -> {}
    }
  }

  /// Drops the work that has not begun, and waits for the rest.
  @Override
  public void close() {
    closed = true;
    threads.close();
  }
}
