package dev.millrace.net.duty;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/// Tracks the runs of duties (recurring background tasks) that are in progress, and finds those
/// that have stopped making progress. A run's *subject* is the item that it works on, such as a
/// rule or a disk. Thread-safe.
final class ActiveRuns {
  /// The most that the awake clock advances between two calls of `advanceAwakeClock`. Some
  /// background task starts every few seconds, so a longer gap means that the process was
  /// suspended. The excess doesn't count towards a run's timeout.
  private static final Duration MAX_GAP = Duration.ofSeconds(15);

  private record Active(Duty duty, String subject, long progressNanos) {}

  private final Clock clock;

  @GuardedBy("this")
  private final Map<DutyRun, Active> runs = new HashMap<>();

  @GuardedBy("this")
  private long lastNanos;

  @GuardedBy("this")
  private long awakeNanos;

  ActiveRuns(Clock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanoTime();
  }

  /// Runs a step in this thread.
  DutyRun execute(Duty duty, String subject, Runnable step) {
    var run = new DutyRun();
    synchronized (this) {
      runs.put(run, new Active(duty, subject, advanceAwakeClock()));
    }
    run.execute(step);
    synchronized (this) {
      runs.remove(run);
    }
    return run;
  }

  /// Returns the duties that have made no progress within their timeout, each mapped to the subject
  /// of a stalled run.
  synchronized Map<Duty, String> overdue() {
    long now = advanceAwakeClock();
    Map<Duty, String> overdue = new EnumMap<>(Duty.class);
    for (Active run : runs.values()) {
      if (now - run.progressNanos >= run.duty.progressTimeout().toNanos()) {
        overdue.put(run.duty, run.subject);
      }
    }
    return overdue;
  }

  /// Advances `awakeNanos`, a clock that excludes the time for which the process was suspended, and
  /// returns it. Also records the progress that runs have reported since the last call.
  @GuardedBy("this")
  private long advanceAwakeClock() {
    long clockNanos = clock.nanoTime();
    long now = awakeNanos + Math.min(clockNanos - lastNanos, MAX_GAP.toNanos());
    lastNanos = clockNanos;
    awakeNanos = now;
    runs.replaceAll((run, it) -> run.takeProgress() ? new Active(it.duty, it.subject, now) : it);
    return now;
  }
}
