package dev.millrace.sync;

import dev.millrace.base.TaskGroup;
import dev.millrace.base.Waits;
import dev.millrace.local.StopSignal;
import java.util.concurrent.Executors;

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

  private final TaskGroup transfers;
  private final StopSignal stop;

  public Parallel(StopSignal stop) {
    this.transfers =
        new TaskGroup(Executors.newVirtualThreadPerTaskExecutor(), PERMITS, stop::request);
    this.stop = stop;
  }

  /// Starts `transfer` as soon as the limit allows. If it throws, the other transfers are stopped,
  /// and the next call to this method or [#finish] rethrows the failure.
  public void start(long sizeBytes, Runnable transfer) {
    throwIfFailedOrStopped();
    int weight =
        sizeBytes <= SMALL_BYTES ? 1 : sizeBytes <= MIDDLE_BYTES ? MIDDLE_PERMITS : LARGE_PERMITS;
    try {
      transfers.start(weight, transfer);
    } catch (InterruptedException e) {
      throw Waits.interrupted("transfer: interrupted: run the command again", e);
    }
  }

  /// Waits for the transfers started so far. More can be started afterwards.
  public void awaitRunning() {
    transfers.awaitFree(PERMITS);
  }

  /// Waits for all transfers.
  public void finish() {
    transfers.close();
    throwIfFailedOrStopped();
  }

  private void throwIfFailedOrStopped() {
    transfers.throwIfFailed();
    stop.check();
  }

  @Override
  public void close() {
    transfers.close();
  }
}
