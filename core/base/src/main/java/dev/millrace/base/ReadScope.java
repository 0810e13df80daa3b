package dev.millrace.base;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets the catalog queries of one request share a read barrier. The catalog is the metadata
/// database, and each master node has a replica of it. A read barrier is a wait for a round trip to
/// a quorum of masters, which ensures that the replica being read is up to date. A [ReadBarrier]
/// object remembers the outcome, so that later queries can skip the wait. See decision 246.
///
/// The first query in a scope waits for a barrier, and later ones read the latest state of the same
/// replica. The barrier begins after the request has arrived, so every query sees all writes that
/// were acknowledged before the request.
///
/// A query must also see any newer write that its request has learned of. The barrier therefore
/// expires:
///
/// - for this thread ([#expire]), when it may have learned of a write. That is the case after it
///   executes a catalog command, calls another process, pauses, or takes a value from a background
///   task;
/// - for all threads ([#expireAll]), when one thread may have learned of a write and could tell the
///   others. That is the case after it executes a catalog command other than an upload's commit,
///   clears a cache, or gets a response from a different replica;
/// - after [#MAX_AGE].
///
/// A scope belongs to one thread, and other threads don't inherit it. Outside a scope, every query
/// waits for its own barrier.
public final class ReadScope {
  /// A revoked permission must take effect within this time, even in a slow request.
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private static final ScopedValue<ReadScope> CURRENT = ScopedValue.newInstance();

  /// The counter that was passed to [#counting], while that call is in progress.
  private static final ScopedValue<AtomicLong> BARRIER_COUNT = ScopedValue.newInstance();

  /// Incremented by `expireAll`. A barrier that began in an earlier generation has expired.
  private static final AtomicLong GENERATION = new AtomicLong();

  /// A barrier, with the time and the value of `GENERATION` from just before it began.
  private record Shared(ReadBarrier barrier, long startNanos, long generation) {}

  private final Clock clock;

  /// The barrier of this scope's last query. Null before the first query, and after [#expire].
  private @Nullable Shared shared;

  private boolean ended;

  private ReadScope(Clock clock) {
    this.clock = clock;
  }

  /// Runs `work` in the current scope, or in a new one if there is none. Everything that `work`
  /// depends on, such as a request's body, must have arrived before the scope begins.
  public static <R> R call(Supplier<R> work) {
    return call(Clock.system(), work);
  }

  /// Like [#call(Supplier)], with the clock by which the barriers of a new scope age.
  public static <R> R call(Clock clock, Supplier<R> work) {
    return current().isPresent()
        ? work.get()
        : ScopedValue.where(CURRENT, new ReadScope(clock)).call(work::get);
  }

  /// Runs one catalog query. The query receives the scope's `ReadBarrier` if that is still valid.
  /// Otherwise it receives an empty one, in which it records the barrier that it waits for.
  public static <R> R query(Function<ReadBarrier, R> query) {
    // Outside a scope, use a throwaway one, so that nothing is shared.
    ReadScope scope = current().orElseGet(() -> new ReadScope(Clock.system()));
    Shared used =
        scope
            .usable()
            .orElseGet(
                () -> new Shared(new ReadBarrier(), scope.clock.nanoTime(), GENERATION.get()));
    Optional<ReadBarrier.Point> before = used.barrier().point();
    try {
      return query.apply(used.barrier());
    } finally {
      // The query may have called a master, and any call to another process clears `shared` through
      // `expire`. The query's own call shouldn't expire the barrier, so set it afterwards.
      scope.shared = used;
      // The point is the barrier's outcome: a replica and a position in its log. If the query left
      // an existing point unchanged, it didn't have to wait.
      boolean reused = before.isPresent() && before.equals(used.barrier().point());
      if (!reused && BARRIER_COUNT.isBound()) {
        BARRIER_COUNT.get().incrementAndGet();
      }
    }
  }

  /// Returns how stale the result of this thread's next query may be. A cache must add this to the
  /// age of the value that it reads.
  public static long lagNanos() {
    return current()
        .flatMap(scope -> scope.usable().map(it -> scope.clock.nanoTime() - it.startNanos()))
        .orElse(0L);
  }

  /// Makes the next query of this thread wait for a new barrier.
  public static void expire() {
    current().ifPresent(scope -> scope.shared = null);
  }

  /// Makes the next query of every thread in this process wait for a new barrier.
  public static void expireAll() {
    GENERATION.incrementAndGet();
  }

  /// Ends the current scope early, so that each further query waits for its own barrier. A
  /// long-running streamed response uses this to keep showing current data.
  public static void end() {
    current().ifPresent(scope -> scope.ended = true);
  }

  /// Runs `work`, and increments `count` for each barrier that this thread waits for meanwhile,
  /// inside or outside a scope.
  public static <R> R counting(AtomicLong count, Supplier<R> work) {
    return ScopedValue.where(BARRIER_COUNT, count).call(work::get);
  }

  private static Optional<ReadScope> current() {
    return CURRENT.isBound() && !CURRENT.get().ended
        ? Optional.of(CURRENT.get())
        : Optional.empty();
  }

  /// Returns this scope's barrier, unless it has expired.
  private Optional<Shared> usable() {
    return Optional.ofNullable(shared)
        .filter(it -> it.generation() == GENERATION.get())
        .filter(it -> clock.nanoTime() - it.startNanos() < MAX_AGE.toNanos());
  }
}
