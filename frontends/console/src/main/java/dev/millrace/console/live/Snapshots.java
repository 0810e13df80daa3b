package dev.millrace.console.live;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.LruMap;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ReadScope;
import dev.millrace.base.Waits;
import dev.millrace.client.access.Caller;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Caches the values shown on console pages that update themselves. Each value is read at most once
/// per `TICK` unless [#forget] discards it, however many pages show it, and only while some page is
/// asking for it. A value is read with the viewer's permissions, so each account has its own copy,
/// except that all administrators share one. Thread-safe.
///
/// Each read runs on its own thread, so that an unresponsive node doesn't stall the event streams
/// that send updates to the pages.
final class Snapshots<V> {
  static final Duration TICK = Duration.ofSeconds(2);

  /// A read that takes longer counts as failed.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private static final int MAX_VALUES = 2 * OpenStreams.MAX_STREAMS;

  private final Clock clock;

  @GuardedBy("this")
  private final LruMap<String, Snapshot<V>> snapshots = new LruMap<>(MAX_VALUES);

  Snapshots(Clock clock) {
    this.clock = clock;
  }

  /// Returns a viewer's snapshot of the named value. This starts a new read, unless the last one is
  /// still running or began less than a `TICK` ago.
  ///
  /// @param read reads the value, given the previous value if there is one
  synchronized Snapshot<V> of(Caller viewer, String name, Function<Optional<V>, V> read) {
    String key = key(viewer, name);
    Snapshot<V> snapshot = snapshots.get(key).orElseGet(() -> new Snapshot<>(clock));
    snapshots.put(key, snapshot);
    snapshot.refresh(read);
    return snapshot;
  }

  synchronized void forget(Caller viewer, String name) {
    snapshots.remove(key(viewer, name));
  }

  private static String key(Caller viewer, String name) {
    return (viewer.administrator() ? "" : viewer.id()) + "/" + name;
  }

  /// One cached value and its current refresh. Thread-safe.
  static final class Snapshot<V> {
    private final Clock clock;

    /// The most recently started read, which may have finished.
    @GuardedBy("this")
    private @Nullable Future<V> reading;

    @GuardedBy("this")
    private long begunNanos;

    @GuardedBy("this")
    private Optional<V> previousValue = Optional.empty();

    @GuardedBy("this")
    private boolean previousReadFailed;

    private Snapshot(Clock clock) {
      this.clock = clock;
    }

    private synchronized void refresh(Function<Optional<V>, V> read) {
      if (reading != null && !(reading.isDone() && olderThan(TICK))) {
        return;
      }
      previousReadFailed = failed();
      Optional<V> previous = latest();
      previousValue = previous;
      FutureTask<V> task = new FutureTask<>(() -> read.apply(previous));
      reading = task;
      begunNanos = clock.nanoTime();
      Thread.ofVirtual().name("console-snapshot").start(task);
    }

    /// Returns the last value that was read, without waiting.
    ///
    /// A request normally checks only once that its replica of the catalog (the metadata database)
    /// is up to date. This value comes from another thread, and may reflect writes made since that
    /// check. `ReadScope.expire` makes the request check again, so that it can't see older data.
    synchronized Optional<V> latest() {
      ReadScope.expire();
      return reading != null && reading.state() == Future.State.SUCCESS
          ? Optional.of(reading.resultNow())
          : previousValue;
    }

    /// Whether [#latest] is out of date, because reading fails or hangs. While a read is running,
    /// that is the case if the read before it failed, or if it has exceeded `READ_TIMEOUT`.
    synchronized boolean failed() {
      return reading != null
          && (reading.isDone()
              ? reading.state() != Future.State.SUCCESS
              : previousReadFailed || olderThan(READ_TIMEOUT));
    }

    /// Waits for the most recently started read, and returns its value or throws its failure.
    V await() {
      try {
        return reading().get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof MillraceException failure
            ? failure
            : new IllegalStateException(e);
      } catch (TimeoutException e) {
        throw new MillraceException(
            ErrorCode.UNAVAILABLE, "status: the request timed out: try again", e);
      } catch (InterruptedException e) {
        throw Waits.interrupted("status: the node is shutting down: try again", e);
      } finally {
        ReadScope.expire(); // for the same reason as in `latest`
      }
    }

    private synchronized Future<V> reading() {
      return Objects.requireNonNull(reading);
    }

    @GuardedBy("this")
    private boolean olderThan(Duration age) {
      return clock.nanoTime() - begunNanos >= age.toNanos();
    }
  }
}
