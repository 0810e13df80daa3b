package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.ReadScope;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Keeps what was read from the catalog for a short time, so that a change at any gateway takes
/// effect here within that time. In its last quarter, one caller reads a value again while the
/// others still use it. Failures are not kept. Thread-safe.
public final class ExpiringCache<K, V> {
  private static final int MAX_ENTRIES = 10_000;

  /// A value as it was read at some time after `sinceNanos`.
  private record Entry<V>(V value, long sinceNanos, long generation, AtomicBoolean renewing) {
    /// Whether the caller may use the value.
    boolean serves(long nowNanos, long lifetimeNanos) {
      long age = nowNanos - sinceNanos;
      return age < lifetimeNanos / 4 * 3 || (age < lifetimeNanos && renewing.getAndSet(true));
    }
  }

  private final Clock clock;
  private final long lifetimeNanos;
  private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();
  private final AtomicLong generation = new AtomicLong();

  /// Keeps values for a second.
  public ExpiringCache(Clock clock) {
    this(clock, Duration.ofSeconds(1));
  }

  ExpiringCache(Clock clock, Duration lifetime) {
    this.lifetimeNanos = lifetime.toNanos();
    this.clock = clock;
  }

  /// The value that is kept, or else the one that `read` gives.
  public V get(K key, Function<K, V> read) {
    Entry<V> entry = entries.get(key);
    return entry != null
            && entry.generation == generation.get()
            && entry.serves(clock.nanoTime(), lifetimeNanos)
        ? entry.value
        : reload(key, read);
  }

  /// Reads the value, and keeps it.
  public V reload(K key, Function<K, V> read) {
    // A barrier that began earlier makes the value older than this call.
    long sinceNanos = clock.nanoTime() - ReadScope.lagNanos();
    long present = generation.get();
    V value = ReadScope.call(() -> read.apply(key));
    if (entries.size() >= MAX_ENTRIES) {
      entries.clear();
    }
    entries.put(key, new Entry<>(value, sinceNanos, present, new AtomicBoolean()));
    return value;
  }

  /// Forgets all values, also those that are being read.
  public void clear() {
    ReadScope.expireAll(); // Otherwise an older barrier could bring a forgotten value back.
    generation.incrementAndGet();
  }
}
