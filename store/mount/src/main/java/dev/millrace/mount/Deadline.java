package dev.millrace.mount;

import dev.millrace.base.BlockOutput;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Times out calls to the store that make no progress. A program that is blocked on a mount can't
/// be killed, so no kernel request may wait forever. Thread-safe.
///
/// Each call runs on its own thread. After a timeout, that thread is abandoned rather than
/// interrupted, because an interrupt would close the files of a node running in this process.
public final class Deadline implements AutoCloseable {
  /// The maximum number of calls in progress, including abandoned calls that haven't returned.
  private static final int MAX_CALLS = 1024;

  /// Lets a long call report that it is still making progress.
  public interface Progress {
    /// Restarts the timeout. Fails if the call has been abandoned.
    void restart() throws IOException;

    /// A stream that counts each write as progress.
    default OutputStream watching(OutputStream sink) {
      return new BlockOutput() {

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
          restart();
          sink.write(source, offset, length);
        }
      };
    }
  }

  private final Duration idleTimeout;
  private final Clock clock;
  private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// Creates a deadline that abandons a call once it has made no progress for `idleTimeout`.
  public Deadline(Duration idleTimeout, Clock clock) {
    this.idleTimeout = idleTimeout;
    this.clock = clock;
  }

  /// Runs `work` and waits for its result.
  ///
  /// @param what the subject with which failure messages begin
  /// @throws MillraceException TIMEOUT, BUSY, CANCELLED after [#close], and any exception that
  ///   `work` throws
  public <T> T call(String what, Function<Progress, T> work) {
    if (calls.size() >= MAX_CALLS) {
      throw new MillraceException(
          ErrorCode.BUSY,
          what + ": too many requests are waiting for the store: see 'millrace health'");
    }
    Call<T> call = new Call<>(what);
    calls.add(call);
    if (closed) {
      calls.remove(call);
      throw mountStoppedError(what);
    }
    Thread.ofVirtual().name("mount-call").start(() -> call.run(work));
    return call.await();
  }

  /// Fails all current and future calls.
  @Override
  public void close() {
    closed = true;
    calls.forEach(call -> call.result.completeExceptionally(mountStoppedError(call.what)));
  }

  private static MillraceException mountStoppedError(String what) {
    return new MillraceException(
        ErrorCode.CANCELLED, what + ": the mount has stopped: mount it again");
  }

  private final class Call<T> implements Progress {
    private final String what;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile long progressNanos = clock.nanoTime();

    Call(String what) {
      this.what = what;
    }

    void run(Function<Progress, T> work) {
      try {
        result.complete(work.apply(this));
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
      } finally {
        calls.remove(this);
      }
    }

    @Override
    public void restart() throws IOException {
      if (result.isDone()) {
        throw new IOException("it was given up");
      }
      progressNanos = clock.nanoTime();
    }

    T await() {
      while (true) {
        try {
          return result.get(leftNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          if (leftNanos() <= 0) {
            result.completeExceptionally(timeoutError());
          }
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          result.completeExceptionally(mountStoppedError(what));
          throw mountStoppedError(what);
        } catch (ExecutionException e) {
          throw e.getCause() instanceof RuntimeException failure
              ? failure
              : new IllegalStateException("bug: " + what + ": " + e.getCause(), e);
        }
      }
    }

    private long leftNanos() {
      return idleTimeout.toNanos() - (clock.nanoTime() - progressNanos);
    }

    private MillraceException timeoutError() {
      return new MillraceException(
          ErrorCode.TIMEOUT,
          "%s: the store has not responded for %s ms: check the node and the network, then try again"
              .formatted(what, idleTimeout.toMillis()));
    }
  }
}
