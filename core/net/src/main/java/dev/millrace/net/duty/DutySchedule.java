package dev.millrace.net.duty;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Decides how long a duty (a recurring background task) waits before its next run. Has no side
/// effects.
///
/// A duty that is due runs soon after a start. If it first slept for a period, an hourly duty would
/// never run on a node that is restarted more often.
public final class DutySchedule {
  /// The delay before a task that is already due first runs. It leaves the CPU to start-up and
  /// failover, and gives the nodes time to compare their clocks.
  public static final Duration CATCH_UP_DELAY = Duration.ofSeconds(15);

  /// The pause after a failure grows by this much each time, up to [#MAX_RETRY_STEPS] times.
  private static final Duration RETRY_STEP = Duration.ofSeconds(10);

  private static final int MAX_RETRY_STEPS = 6;
  private static final Duration PAUSED_POLL = Duration.ofMinutes(1);
  private static final int FALLBACK_PERIODS = 10;

  private static final Duration MAX_FALLBACK = Duration.ofSeconds(30);
  private static final Duration MAX_ALIGNMENT = Duration.ofSeconds(1);

  private DutySchedule() {}

  /// Returns the pause before a duty's first run after a node starts or becomes the leader. For
  /// example, an hourly duty that succeeded 40 minutes ago waits 20 minutes. If its last success is
  /// older than an hour, unknown or in the future, it is already due, and waits only for
  /// `CATCH_UP_DELAY`.
  public static Duration firstPause(Duty duty, DutyState state, long nowMillis) {
    Duration age = Duration.ofMillis(nowMillis - state.lastSuccessMillis());
    Duration left =
        state.lastSuccessMillis() == 0 || age.isNegative()
            ? Duration.ZERO
            : duty.period().minus(age);
    // Wait for the rest of the period, or for `CATCH_UP_DELAY` if that is longer, but never for
    // longer than the usual pause between runs. A duty that starts late waits for a full period.
    return duty.startsLate()
        ? duty.period()
        : min(pause(duty, state), Collections.max(List.of(left, CATCH_UP_DELAY)));
  }

  /// The pause after a run. A task that failed or found the store paused retries within a minute.
  public static Duration pause(Duty duty, DutyState state) {
    if (state.failures() > 0) {
      return min(
          duty.period(), RETRY_STEP.multipliedBy(Math.min(state.failures(), MAX_RETRY_STEPS)));
    }
    return state.status() == DutyState.Status.PAUSED
        ? min(duty.period(), PAUSED_POLL)
        : duty.period();
  }

  /// How long an idle task waits for its event before it checks for work anyway.
  static Duration maxIdleWait(Duty duty) {
    return min(duty.period().multipliedBy(FALLBACK_PERIODS), MAX_FALLBACK);
  }

  /// Shortens a pause so that it ends when the clock reaches a multiple of the pause's length, or a
  /// whole second for longer pauses. Different duties then wake up together, which matters because
  /// a timer wake-up costs more than most runs. At least half the pause remains, so that a slow
  /// duty doesn't run back to back.
  public static Duration aligned(Duration pause, long nowNanos) {
    long nanos = pause.toNanos();
    long excess = Math.floorMod(nowNanos + nanos, min(pause, MAX_ALIGNMENT).toNanos());
    return pause.minusNanos(Math.min(excess, nanos / 2));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }
}
