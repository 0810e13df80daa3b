package dev.millrace.mount;

import dev.millrace.base.Clock;
import dev.millrace.base.Text;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Times the FUSE requests of one mount, and reports the slow ones with their path. A request is
/// reported once while it is still waiting, so that one which never ends shows up too, and again
/// when it ends. Thread-safe.
public final class SlowRequests implements AutoCloseable {
  static final Duration THRESHOLD = Duration.ofSeconds(10);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /// A request that has taken at least [#THRESHOLD].
  ///
  /// @param operation the FUSE operation, such as `rename`
  /// @param path with any control characters escaped
  public record Report(String operation, String path, Duration time, boolean ended) {
    /// Returns a sentence for the mount's user.
    public String message() {
      return "slow request: %s of '%s' %s %s s"
          .formatted(operation, path, ended ? "took" : "is still waiting after", time.toSeconds());
    }
  }

  private final Clock clock;
  private final Consumer<Report> listener;
  private final Set<Request> running = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);

  SlowRequests(Clock clock, Consumer<Report> listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /// Starts the thread that looks for waiting requests until [#close].
  void startWatching() {
    Thread.ofVirtual().name("mount-slow-requests").start(this::watch);
  }

  private void watch() {
    try {
      while (!closed.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        reportWaiting();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void reportWaiting() {
    for (Request request : running) {
      if (request.isSlow() && !request.reported.getAndSet(true)) {
        request.report(/* ended= */ false);
      }
    }
  }

  /// Starts timing a request, until the result is closed.
  ///
  /// @param path is called only for a slow request, on any thread, and must not block
  Request begin(String operation, Supplier<String> path) {
    var request = new Request(operation, path);
    running.add(request);
    return request;
  }

  @Override
  public void close() {
    closed.countDown();
  }

  final class Request implements AutoCloseable {
    private final String operation;
    private final Supplier<String> path;
    private final long startNanos = clock.nanoTime();
    private final AtomicBoolean reported = new AtomicBoolean();

    private Request(String operation, Supplier<String> path) {
      this.operation = operation;
      this.path = path;
    }

    private boolean isSlow() {
      return clock.nanoTime() - startNanos >= THRESHOLD.toNanos();
    }

    private void report(boolean ended) {
      Duration time = Duration.ofNanos(clock.nanoTime() - startNanos);
      listener.accept(new Report(operation, Text.printable(path.get()), time, ended));
    }

    @Override
    public void close() {
      running.remove(this);
      if (isSlow()) {
        report(/* ended= */ true);
      }
    }
  }
}
