package dev.millrace.gateway;

import dev.millrace.base.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A call that supplies metrics and may hang, for example without a quorum. It runs on its own
/// thread, and a scrape joins the call in progress instead of starting another. Not thread-safe.
final class MetricSource<T> {
  private final Supplier<T> call;
  private final Duration timeout;

  /// The latest call, which may keep running long after its timeout.
  private CompletableFuture<Optional<T>> running =
      CompletableFuture.completedFuture(Optional.empty());

  /// The outcome of `running`, or empty once the timeout has passed.
  private CompletableFuture<Optional<T>> result = running;

  MetricSource(Duration timeout, Supplier<T> call) {
    this.call = call;
    this.timeout = timeout;
  }

  void start() {
    if (running.isDone()) {
      running =
          CompletableFuture.supplyAsync(this::attempt, Thread.ofVirtual().name("metrics")::start);
      result =
          running
              .copy()
              .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /// Waits for the call that was started last. The result is empty if it failed or timed out.
  Optional<T> await() {
    return result.join();
  }

  private Optional<T> attempt() {
    return Failures.emptyOnFailure(() -> call.get());
  }
}
