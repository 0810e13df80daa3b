package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.ReadScope;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Caches values from the catalog for a short time, so that a change made at any gateway takes
/// effect here within that time. In the last quarter of an entry's lifetime, one caller refreshes
/// it while the others keep using it. Failures are not cached. Thread-safe.
public final class ExpiringCache<K, V> {
  private static final int MAX_ENTRIES = 10_000;

  /// A value as it was read at some time after `sinceNanos`.
  private record Entry<V>(V value, long sinceNanos, long generation, AtomicBoolean renewing) {
    /// Whether the caller may use the cached value. In the last quarter of its lifetime, the first
    /// caller gets false and refreshes it.
    boolean tryUse(long nowNanos, long lifetimeNanos) {
      long age = nowNanos - sinceNanos;
      return age < lifetimeNanos / 4 * 3 || (age < lifetimeNanos && renewing.getAndSet(true));
    }
  }

  private final Clock clock;
  private final long lifetimeNanos;
  private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();

  /// Incremented by [#clear]. An entry is valid only if this hasn't changed since its load began.
  private final AtomicLong generation = new AtomicLong();

  /// Keeps values for a second.
  public ExpiringCache(Clock clock) {
    this(clock, Duration.ofSeconds(1));
  }

  ExpiringCache(Clock clock, Duration lifetime) {
    this.lifetimeNanos = lifetime.toNanos();
    this.clock = clock;
  }

  /// Returns the cached value, or loads it with `read`.
  public V get(K key, Function<K, V> read) {
    Entry<V> entry = entries.get(key);
    return entry != null
            && entry.generation == generation.get()
            && entry.tryUse(clock.nanoTime(), lifetimeNanos)
        ? entry.value
        : reload(key, read);
  }

  /// Loads and caches the value, even if one is already cached.
  public V reload(K key, Function<K, V> read) {
    // A query may reuse the request's earlier read barrier (its check that the catalog replica is
    // up to date). The value is then as old as that barrier.
    long sinceNanos = clock.nanoTime() - ReadScope.lagNanos();
    long currentGeneration = generation.get();
    V value = ReadScope.call(() -> read.apply(key));
    if (entries.size() >= MAX_ENTRIES) {
      entries.clear();
    }
    entries.put(key, new Entry<>(value, sinceNanos, currentGeneration, new AtomicBoolean()));
    return value;
  }

  /// Invalidates all values, including those that are being loaded.
  public void clear() {
    ReadScope.expireAll(); // Otherwise an older barrier could bring a forgotten value back.
    generation.incrementAndGet();
  }
}
