package dev.millrace.worker.slice;

import dev.millrace.model.Priority;
import java.util.concurrent.TimeUnit;

/// The levels of the multilevel feedback queue that shares a worker's slots among jobs. Level 0
/// holds the jobs that have used the least time, and a job moves to the next level after 1, 10, 60
/// and 300 seconds. Each level's target share of the slots is half that of the level before it.
///
/// Time is *charged* according to priority: one second counts as a quarter of a second for a
/// high-priority job, and as four seconds for a low-priority job. An urgent job therefore counts as
/// small for four times as long, and gets four times as much time as a normal job in its level. All
/// times are in charged nanoseconds unless stated otherwise.
final class QueueLevels {
  static final int COUNT = 5;

  /// How long a task keeps its slot while others wait.
  static final long QUANTUM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// How long a task of a job in level 0 keeps its slot while others wait. It is shorter so that
  /// small jobs take turns quickly.
  static final long SMALL_QUANTUM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long[] LEVEL_START_NANOS = {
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
    while (chargedNanos < LEVEL_START_NANOS[level] && level > 0) {
      level--;
    }
    return level;
  }

  /// Returns how much more real time a job may use before it moves to the next level.
  static long nanosToNextLevel(Priority priority, long chargedNanos) {
    int next = of(chargedNanos) + 1;
    if (next == COUNT) {
      return Long.MAX_VALUE;
    }
    long charged = LEVEL_START_NANOS[next] - chargedNanos;
    return switch (priority) {
      case LOW -> Math.ceilDiv(charged, PRIORITY_FACTOR);
      case NORMAL -> charged;
      case HIGH -> charged * PRIORITY_FACTOR;
    };
  }

  static long quantumNanos(int level) {
    return level == 0 ? SMALL_QUANTUM_NANOS : QUANTUM_NANOS;
  }

  /// Scales charged time by a level's share, so that all levels advance equally fast when each gets
  /// its target share. The result is added to the level's *pace* in `JobCpuAccounting`.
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
