package dev.millrace.base;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers the read barrier that a query of the catalog (the replicated metadata database) has
/// passed, so that the next query in the same [ReadScope] can skip it. Not thread-safe.
///
/// A read barrier prevents stale reads. Before a master responds to a query, it learns from a
/// quorum which log entry its replica must have applied, and waits for that entry. The result holds
/// only for that replica. Another replica may lag behind what this one has already returned, so it
/// must pass its own barrier.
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
