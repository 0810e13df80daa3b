package dev.millrace.gateway;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.client.api.SharedFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Opens files that callers name. Opening may block for long: a pipe waits for its other end, a
/// network file system for its server. So each file is opened on a thread of its own, and given up
/// after a while; its bytes then go over the connection. Thread-safe.
final class SharedOpening {
  /// How many files are opened at once, including those that were given up and still block.
  static final int MAX_OPENING = 16;

  private final Semaphore permits = new Semaphore(MAX_OPENING);
  private final Duration timeout;

  /// @param timeout how long opening one may take
  SharedOpening(Duration timeout) {
    this.timeout = timeout;
  }

  FileChannel open(SharedFile file, OpenOption option) {
    return open(file, shared -> shared.open(option));
  }

  /// @throws MillraceException INVALID_ARGUMENT when it cannot be opened in time
  FileChannel open(SharedFile file, Function<SharedFile, FileChannel> how) {
    CompletableFuture<FileChannel> opened = new CompletableFuture<>();
    try {
      if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw file.notOpened("the node opens " + MAX_OPENING + " others");
      }
      Thread.ofPlatform().daemon().name("shared-open").start(() -> run(file, how, opened));
      return opened.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      if (!opened.cancel(false) && opened.state() == CompletableFuture.State.SUCCESS) {
        return opened.resultNow(); // just now
      }
      throw file.notOpened("it could not be opened in " + timeout.toMillis() + " ms");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof MillraceException failure
          ? failure
          : new IllegalStateException("opening a shared file", e.getCause());
    } catch (InterruptedException e) {
      opened.cancel(false);
      throw Waits.interrupted("shared file: opening it was interrupted: try again", e);
    }
  }

  private void run(
      SharedFile file,
      Function<SharedFile, FileChannel> how,
      CompletableFuture<FileChannel> opened) {
    try {
      FileChannel channel = how.apply(file);
      if (!opened.complete(channel)) {
        channel.close(); // no one waits any more
      }
    } catch (RuntimeException | IOException e) {
      opened.completeExceptionally(e);
    } finally {
      permits.release();
    }
  }
}
