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
  private final Supplier<Duration> left;
  private final Runnable breakOff;
  private volatile @Nullable Future<?> end;

  private ConnectionTimeout(Supplier<Duration> left, Runnable breakOff) {
    this.left = left;
    this.breakOff = breakOff;
  }

  /// @param breakOff closes the connection, and must not block
  static ConnectionTimeout start(Duration atMost, Runnable breakOff) {
    return new ConnectionTimeout(() -> Duration.ZERO, breakOff).checkIn(atMost);
  }

  /// Starts a timeout that can be extended.
  ///
  /// @param left supplies the remaining time, and is called again whenever that time has passed
  static ConnectionTimeout start(Supplier<Duration> left, Runnable breakOff) {
    return new ConnectionTimeout(left, breakOff).checkIn(left.get());
  }

  private ConnectionTimeout checkIn(Duration time) {
    end = TIMER.schedule(this::check, time.toNanos(), TimeUnit.NANOSECONDS);
    return this;
  }

  private void check() {
    Duration more = left.get();
    if (more.isPositive() && state.get() == State.RUNNING) {
      checkIn(more);
    } else if (state.compareAndSet(State.RUNNING, State.PASSED)) {
      breakOff.run();
    }
  }

  private static ScheduledThreadPoolExecutor timer() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("http-limits").daemon().factory());
    timer.setRemoveOnCancelPolicy(true);
    // The timer thread is woken whenever a new task is the earliest. This keeps an earlier one in
    // the queue, which saves a context switch per request.
    // house: it does no work
    var _ = timer.scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.SECONDS);
    return timer;
  }

  /// Whether the timeout expired before the operation finished. If so, the connection has been
  /// closed.
  public boolean passed() {
    return state.get() == State.PASSED;
  }

  /// Cancels the timeout.
  @Override
  public void close() {
    Future<?> next = end;
    if (state.compareAndSet(State.RUNNING, State.KEPT) && next != null) {
      next.cancel(false);
    }
  }
}
