package dev.millrace.catalog.raft;

import java.time.Duration;
import java.util.function.Consumer;

/// Decides how long a catalog that is its own only Raft voter waits to be elected at startup. After
/// a crash it first replays the end of its log, which may take arbitrarily long, so only time
/// without any entries to replay counts towards the limit. Not thread-safe.
final class StartWait {
  /// The time between two calls of [#shouldKeepWaiting].
  static final Duration STEP = Duration.ofSeconds(5);

  /// Startup fails after this many steps in which there was nothing to replay.
  static final int MAX_IDLE_STEPS = 12;

  private final Consumer<String> onProgress;
  private int idleSteps;

  /// @param onProgress receives progress messages for the waiting user
  StartWait(Consumer<String> onProgress) {
    this.onProgress = onProgress;
  }

  /// Returns whether to wait for another `STEP`, given the log's applied and committed indexes.
  /// Also reports the progress of the replay.
  boolean shouldKeepWaiting(long applied, long committed) {
    if (applied >= committed) {
      return ++idleSteps < MAX_IDLE_STEPS;
    }
    onProgress.accept(
        "catalog: replaying its log, at entry %s of %s".formatted(applied + 1, committed));
    return true;
  }
}
