package dev.millrace.sync;

import dev.millrace.base.Waits;
import dev.millrace.local.StopSignal;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs file transfers concurrently, on virtual threads. Larger files count for more against the
/// limit: up to sixteen small files are transferred at once, but only two large ones, which are
/// enough to keep the disks busy. Operations that transfer no data through this process, such as
/// deletions and copies within the store, are started with a size of 0 and count as small files.
public final class Parallel implements AutoCloseable {
  private static final int PERMITS = 16;
  private static final int MIDDLE_PERMITS = 4;
  private static final int LARGE_PERMITS = 8;
  private static final long SMALL_BYTES = 1 << 20;
  private static final long MIDDLE_BYTES = 8 << 20;

  private final Semaphore permits = new Semaphore(PERMITS);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final StopSignal stop;

  public Parallel(StopSignal stop) {
    this.stop = stop;
  }

  /// Starts `transfer` as soon as the limit allows. If it throws, the other transfers are stopped,
  /// and the next call to this method or [#finish] rethrows the failure.
  public void start(long sizeBytes, Runnable transfer) {
    throwIfFailedOrStopped();
    int weight =
        sizeBytes <= SMALL_BYTES ? 1 : sizeBytes <= MIDDLE_BYTES ? MIDDLE_PERMITS : LARGE_PERMITS;
    try {
      permits.acquire(weight);
    } catch (InterruptedException e) {
      throw Waits.interrupted("transfer: interrupted: run the command again", e);
    }
    var _ =
        threads.submit(() -> {
          try {
            if (failure.get() == null) {
              transfer.run();
            }
          } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
            stop.request();
          } finally {
            permits.release(weight);
          }
        });
  }

  /// Waits for the transfers started so far. More can be started afterwards.
  public void awaitRunning() {
    permits.acquireUninterruptibly(PERMITS);
    permits.release(PERMITS);
  }

  /// Waits for all transfers.
  public void finish() {
    threads.close();
    throwIfFailedOrStopped();
  }

  private void throwIfFailedOrStopped() {
    if (failure.get() instanceof RuntimeException exception) {
      throw exception;
    }
    if (failure.get() instanceof Error error) {
      throw error;
    }
    stop.check();
  }

  @Override
  public void close() {
    threads.close();
  }
}
