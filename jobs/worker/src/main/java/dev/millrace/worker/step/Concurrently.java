package dev.millrace.worker.step;

import dev.millrace.base.Waits;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Overlaps many calls that wait for the store. Unlike with `Gatherers.mapConcurrent`, a slow call,
/// such as one for a large file, doesn't keep later calls from starting.
final class Concurrently {
  private Concurrently() {}

  /// Returns the results in order. After a failure it starts no further calls, waits for the
  /// running ones, and throws the failure.
  static <T, R> List<R> map(List<T> items, int maxThreads, Function<T, R> call) {
    var results = new AtomicReferenceArray<R>(items.size());
    var next = new AtomicInteger();
    var failure = new AtomicReference<@Nullable RuntimeException>();
    Runnable work =
        () -> {
          try {
            for (int i; failure.get() == null && (i = next.getAndIncrement()) < items.size(); ) {
              results.set(i, call.apply(items.get(i)));
            }
          } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
          } catch (Error e) {
            failure.compareAndSet(null, new IllegalStateException("bug: " + e, e));
          }
        };
    List<Thread> others =
        IntStream.range(1, Math.min(maxThreads, items.size()))
            .mapToObj(_ -> Thread.ofVirtual().name("millrace-step-files").start(work))
            .toList();
    work.run();
    others.forEach(thread -> Waits.uninterrupted(thread::join));
    RuntimeException firstFailure = failure.get();
    if (firstFailure != null) {
      throw firstFailure;
    }
    return IntStream.range(0, items.size()).mapToObj(results::get).toList();
  }
}
