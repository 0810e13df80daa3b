package dev.millrace.net.duty;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/// Tracks the task runs in progress, and finds those that hang. Thread-safe.
final class ActiveRuns {
  /// Some background task starts every few seconds, so a longer gap means that the process was
  /// suspended. That time doesn't count towards a run's timeout.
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
      runs.put(run, new Active(duty, subject, advance()));
    }
    run.execute(step);
    synchronized (this) {
      runs.remove(run);
    }
    return run;
  }

  /// The tasks that have made no progress within their timeout, each with an affected subject.
  synchronized Map<Duty, String> overdue() {
    long now = advance();
    Map<Duty, String> overdue = new EnumMap<>(Duty.class);
    for (Active run : runs.values()) {
      if (now - run.progressNanos >= run.duty.progressTimeout().toNanos()) {
        overdue.put(run.duty, run.subject);
      }
    }
    return overdue;
  }

  @GuardedBy("this")
  private long advance() {
    long clockNanos = clock.nanoTime();
    long now = awakeNanos + Math.min(clockNanos - lastNanos, MAX_GAP.toNanos());
    lastNanos = clockNanos;
    awakeNanos = now;
    runs.replaceAll((run, it) -> run.takeProgress() ? new Active(it.duty, it.subject, now) : it);
    return now;
  }
}
