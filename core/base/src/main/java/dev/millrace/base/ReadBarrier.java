package dev.millrace.base;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Remembers the read barrier that a catalog query has passed, so that the next query of a
/// [ReadScope] needs none. Not thread-safe.
///
/// A master passes a barrier by learning from a quorum which log entry its replica must have
/// applied. The result holds only for that replica: another one may lag behind what this one has
/// already returned, so it passes a barrier of its own.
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
