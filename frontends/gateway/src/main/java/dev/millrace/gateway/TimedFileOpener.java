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

/// Opens a shared file with a timeout. A shared file is a local file that a client on the same
/// machine passes by path instead of sending its bytes. Opening can block for a long time: a pipe
/// waits for its other end, and a network file system for its server. Each file is therefore opened
/// on its own thread, and after a timeout its bytes are sent over the connection instead.
/// Thread-safe.
final class TimedFileOpener {
  /// The maximum number of concurrent opens, including abandoned ones that are still blocked.
  static final int MAX_OPENING = 16;

  private final Semaphore permits = new Semaphore(MAX_OPENING);
  private final Duration timeout;

  /// @param timeout how long opening a file may take
  TimedFileOpener(Duration timeout) {
    this.timeout = timeout;
  }

  FileChannel open(SharedFile file, OpenOption option) {
    return open(file, shared -> shared.open(option));
  }

  /// @throws MillraceException INVALID_ARGUMENT if the file cannot be opened in time
  FileChannel open(SharedFile file, Function<SharedFile, FileChannel> opener) {
    CompletableFuture<FileChannel> opened = new CompletableFuture<>();
    try {
      if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw file.notOpened("the node opens " + MAX_OPENING + " others");
      }
      Thread.ofPlatform().daemon().name("shared-open").start(() -> run(file, opener, opened));
      return opened.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      if (!opened.cancel(false) && opened.state() == CompletableFuture.State.SUCCESS) {
        return opened.resultNow(); // It opened just as the timeout expired.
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
      Function<SharedFile, FileChannel> opener,
      CompletableFuture<FileChannel> opened) {
    try {
      FileChannel channel = opener.apply(file);
      if (!opened.complete(channel)) {
        channel.close(); // The caller has stopped waiting.
      }
    } catch (RuntimeException | IOException e) {
      opened.completeExceptionally(e);
    } finally {
      permits.release();
    }
  }
}
