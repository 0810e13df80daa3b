package dev.millrace.worker.slice;

import dev.millrace.model.Priority;
import java.util.concurrent.TimeUnit;

/// The levels of the multilevel feedback queue. Level 0 holds the jobs that have used the least
/// time, and each level's target share is half that of the level before it.
///
/// Time is *charged* according to priority: one second counts as a quarter of a second for a
/// high-priority job, and as four seconds for a low-priority job. An urgent job therefore counts as
/// small for four times as long, and gets four times as much time as a normal job in its level. All
/// accounts are in charged nanoseconds unless stated otherwise.
final class QueueLevels {
  static final int COUNT = 5;

  /// How long a pipeline keeps its slot while others wait.
  static final long QUANTUM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// How long a pipeline of level 0 keeps its slot while others wait. Small work takes turns
  /// quickly.
  static final long SMALL_QUANTUM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long[] FROM_NANOS = {
    0,
    TimeUnit.SECONDS.toNanos(1),
    TimeUnit.SECONDS.toNanos(10),
    TimeUnit.SECONDS.toNanos(60),
    TimeUnit.SECONDS.toNanos(300)
  };

  private static final int PRIORITY_FACTOR = 4;

  private QueueLevels() {}

  /// Returns the level of a job with the given charged time.
  static int of(long chargedNanos) {
    int level = COUNT - 1;
    while (chargedNanos < FROM_NANOS[level] && level > 0) {
      level--;
    }
    return level;
  }

  /// Returns how much more real time a job may use before it moves to the next level.
  static long roomNanos(Priority priority, long chargedNanos) {
    int next = of(chargedNanos) + 1;
    if (next == COUNT) {
      return Long.MAX_VALUE;
    }
    long charged = FROM_NANOS[next] - chargedNanos;
    return switch (priority) {
      case LOW -> Math.ceilDiv(charged, PRIORITY_FACTOR);
      case NORMAL -> charged;
      case HIGH -> charged * PRIORITY_FACTOR;
    };
  }

  static long quantumNanos(int level) {
    return level == 0 ? SMALL_QUANTUM_NANOS : QUANTUM_NANOS;
  }

  /// Returns how far charged time advances a level's pace. Levels that get their target shares
  /// advance equally fast.
  static long pace(int level, long chargedNanos) {
    return chargedNanos << level;
  }

  /// Converts real time to charged time.
  static long charge(Priority priority, long nanos) {
    return switch (priority) {
      case LOW -> nanos * PRIORITY_FACTOR;
      case NORMAL -> nanos;
      case HIGH -> nanos / PRIORITY_FACTOR;
    };
  }
}
