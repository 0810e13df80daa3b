package dev.millrace.worker.scratch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.mount.Errno;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tracks the writes to a [ScratchTree]: how many there were, whether the kernel may still hold
/// some, and whether one was lost. Thread-safe.
public final class TreeWrites {
  /// Completes with the error of the first lost write.
  private final CompletableFuture<Errno> lost = new CompletableFuture<>();

  private volatile boolean cached;

  @GuardedBy("this")
  private long requests;

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long opens;

  @GuardedBy("this")
  private int openHandles;

  TreeWrites() {}

  void setCached(boolean isCached) {
    cached = isCached;
  }

  /// Whether the tree is in a mount whose writes the kernel caches.
  public boolean areCached() {
    return cached;
  }

  synchronized void onOpened() {
    opens++;
    openHandles++;
  }

  synchronized void onClosed() {
    if (--openHandles == 0) {
      notifyAll();
    }
  }

  /// Counts a write, or refuses it if an earlier one was lost.
  synchronized void begin(int length) {
    if (lost.isDone()) {
      throw lost.join().errnoException();
    }
    requests++;
    bytes += length;
  }

  public synchronized WriteCounts counts() {
    return new WriteCounts(requests, bytes, opens);
  }

  /// Records a lost write, and returns its error.
  Errno.ErrnoException lose(Errno.ErrnoException error) {
    lost.complete(error.errno());
    return error;
  }

  /// Whether a write has failed although the program may believe that it succeeded. The cause is
  /// [ScratchTree#failure], or else the size limit.
  public boolean anyLost() {
    return lost.isDone();
  }

  /// Runs an action on another thread once a write has been lost. The program may never notice the
  /// loss, so the action should stop it.
  void whenLost(Runnable action) {
    var _ = lost.thenRunAsync(action, Thread::startVirtualThread);
  }

  /// Waits until all files that were open for writing are closed, and returns whether they are.
  /// Only then has the kernel sent all cached writes, which can be after their processes have
  /// exited.
  public synchronized boolean awaitFlushed(Duration timeout) throws InterruptedException {
    if (openHandles > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
    }
    return openHandles == 0;
  }
}
