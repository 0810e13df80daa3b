package dev.millrace.catalog.raft;

import java.time.Duration;
import java.util.function.Consumer;

/// Decides how long a catalog that is its own only Raft voter waits to be elected at startup. After
/// a crash it first replays the end of its log, which may take arbitrarily long, so only time
/// without any entries to replay counts towards the limit. Not thread-safe.
final class StartWait {
  /// The time between two calls of [#goesOn].
  static final Duration STEP = Duration.ofSeconds(5);

  /// Startup fails after this many steps in which there was nothing to replay.
  static final int IDLE_STEPS = 12;

  private final Consumer<String> told;
  private int idleSteps;

  /// @param told receives progress messages for the waiting user
  StartWait(Consumer<String> told) {
    this.told = told;
  }

  /// Returns whether to wait for another `STEP`, given the log's applied and committed indexes.
  /// Also reports the progress of the replay.
  boolean goesOn(long applied, long committed) {
    if (applied >= committed) {
      return ++idleSteps < IDLE_STEPS;
    }
    told.accept("catalog: replaying its log, at entry %s of %s".formatted(applied + 1, committed));
    return true;
  }
}
