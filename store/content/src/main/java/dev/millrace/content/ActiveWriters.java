package dev.millrace.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;

/// Tracks the start times of the writers in progress. The deletion of orphaned chunks needs them,
/// because a chunk that no version references may belong to a writer that hasn't finished.
/// Thread-safe.
final class ActiveWriters {
  /// One writer; compared by identity.
  static final class Handle {
    private final long beganNanos;

    private Handle(long beganNanos) {
      this.beganNanos = beganNanos;
    }
  }

  private final Clock clock;

  @GuardedBy("this")
  private final Set<Handle> handles = Collections.newSetFromMap(new IdentityHashMap<>());

  ActiveWriters(Clock clock) {
    this.clock = clock;
  }

  synchronized Handle begin() {
    Handle handle = new Handle(clock.nanoTime());
    handles.add(handle);
    return handle;
  }

  /// Ends a writer. A second call does nothing.
  synchronized void end(Handle handle) {
    handles.remove(handle);
  }

  /// Returns how long the oldest active writer has been running, or empty if there is none.
  synchronized Optional<Duration> oldestAge() {
    long now = clock.nanoTime();
    return handles.stream()
        .map(handle -> now - handle.beganNanos)
        .max(Comparator.naturalOrder())
        .map(Duration::ofNanos);
  }
}
