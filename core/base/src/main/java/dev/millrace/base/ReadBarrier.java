package dev.millrace.base;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers the outcome of a read barrier, so that the next query of the catalog (the replicated
/// metadata database) in the same [ReadScope] can skip the barrier. Not thread-safe.
///
/// A *read barrier* is a wait that prevents stale reads. Before a master responds to a query, it
/// learns from a quorum which log entry its replica must have applied, and waits for that entry.
/// The outcome holds only for that replica. Another replica may lag behind what this one has
/// already returned, so it needs a barrier of its own.
public final class ReadBarrier {
  /// The outcome of a barrier.
  ///
  /// @param replica a random number that identifies a running replica of the catalog
  /// @param index the log entry that the replica must apply before it answers
  public record Point(long replica, long index) {}

  private @Nullable Point point;

  /// The outcome of the last barrier, or empty if the next query must pass a new one.
  public Optional<Point> point() {
    return Optional.ofNullable(point);
  }

  public void set(Optional<Point> passed) {
    point = passed.orElse(null);
  }
}
