package dev.millrace.http.client;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A timeout that closes a connection if an operation takes too long, which makes blocked reads and
/// writes fail. [#close] cancels it, and the caller can then check whether it had expired.
/// Thread-safe.
public final class ConnectionTimeout implements AutoCloseable {
  /// `KEPT` means that the operation finished in time, and `PASSED` that the timeout expired first.
  private enum State {
    RUNNING,
    KEPT,
    PASSED
  }

  private static final ScheduledThreadPoolExecutor TIMER = timer();

  private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);
  private final Supplier<Duration> remainingTime;
  private final Runnable closeConnection;
  private volatile @Nullable Future<?> scheduledCheck;

  private ConnectionTimeout(Supplier<Duration> remainingTime, Runnable closeConnection) {
    this.remainingTime = remainingTime;
    this.closeConnection = closeConnection;
  }

  /// @param closeConnection closes the connection, and must not block
  static ConnectionTimeout start(Duration atMost, Runnable closeConnection) {
    return new ConnectionTimeout(() -> Duration.ZERO, closeConnection).scheduleCheck(atMost);
  }

  /// Starts a timeout that can be extended.
  ///
  /// @param remainingTime supplies the remaining time, and is called again whenever that time has
  ///   passed
  static ConnectionTimeout start(Supplier<Duration> remainingTime, Runnable closeConnection) {
    return new ConnectionTimeout(remainingTime, closeConnection).scheduleCheck(remainingTime.get());
  }

  private ConnectionTimeout scheduleCheck(Duration time) {
    scheduledCheck = TIMER.schedule(this::check, time.toNanos(), TimeUnit.NANOSECONDS);
    return this;
  }

  private void check() {
    Duration more = remainingTime.get();
    if (more.isPositive() && state.get() == State.RUNNING) {
      scheduleCheck(more);
    } else if (state.compareAndSet(State.RUNNING, State.PASSED)) {
      closeConnection.run();
    }
  }

  private static ScheduledThreadPoolExecutor timer() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("http-limits").daemon().factory());
    timer.setRemoveOnCancelPolicy(true);
    // The timer thread is woken whenever a new task becomes the earliest in its queue. This empty
    // task is always due within a second, so a longer timeout is never the earliest. That saves a
    // context switch per request.
    // NOLINT: a plain JDK timer is enough here, because this task does no work
    var _ = timer.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.SECONDS);
    return timer;
  }

  /// Whether the timeout expired before the operation finished. If so, the connection has been
  /// closed.
  public boolean expired() {
    return state.get() == State.PASSED;
  }

  /// Cancels the timeout.
  @Override
  public void close() {
    Future<?> next = scheduledCheck;
    if (state.compareAndSet(State.RUNNING, State.KEPT) && next != null) {
      next.cancel(false);
    }
  }
}
