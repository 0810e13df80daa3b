package dev.millrace.volunteers.pc;

import dev.millrace.model.VolunteerLimits;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Decides when a volunteer PC pauses, which means handing its tasks back to the cluster and
/// accepting no new ones. It pauses outside the hours that its owner allows, when its memory limit
/// is nearly reached, and optionally while the PC is in use. Not thread-safe. All times are
/// nanoseconds from the same monotonic clock.
final class PausePolicy {
  /// The time over which the load of other programs is averaged.
  static final long LOAD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// The PC is in use when other programs take more cores than this.
  private static final double IDLE_CORES = 0.5;

  /// How long a pause continues after the PC was last in use or short of memory.
  static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// The fraction of the memory limit at which tasks are handed back.
  private static final double MEMORY_SHARE = 0.9;

  static final String LOW_MEMORY_REASON = "its memory is nearly used up";

  private final VolunteerLimits limits;
  private Usage windowStartUsage;
  private long windowStartNanos;
  private long inUseUntilNanos;
  private long lowMemoryUntilNanos;

  /// False until the first `LOAD_NANOS` have passed, or if the system doesn't report its CPU time.
  private boolean loadKnown;

  PausePolicy(VolunteerLimits limits, Usage first, long now) {
    this.limits = limits;
    this.windowStartUsage = first;
    this.windowStartNanos = now;
    this.inUseUntilNanos = now;
    this.lowMemoryUntilNanos = now;
  }

  /// Takes a new measurement into account, and returns the reason to pause, if any.
  Optional<String> step(Usage usage, long now) {
    if (now - windowStartNanos >= LOAD_NANOS) {
      long otherProgramsCpuNanos =
          usage.allCpuNanos()
              - windowStartUsage.allCpuNanos()
              - (usage.ownCpuNanos() - windowStartUsage.ownCpuNanos());
      if (otherProgramsCpuNanos > IDLE_CORES * (now - windowStartNanos)) {
        inUseUntilNanos = now + QUIET_NANOS;
      }
      loadKnown = usage.allCpuNanos() > 0;
      windowStartUsage = usage;
      windowStartNanos = now;
    }
    if (usage.residentBytes() > MEMORY_SHARE * limits.memoryBytes()) {
      lowMemoryUntilNanos = now + QUIET_NANOS;
    }
    if (!limits.allows(usage.hour())) {
      return Optional.of("it is outside the hours " + limits.hours().orElseThrow());
    }
    if (limits.onlyWhenIdle() && !loadKnown) {
      return Optional.of("checking whether the PC is idle");
    }
    if (limits.onlyWhenIdle() && now - inUseUntilNanos < 0) {
      return Optional.of("the PC is in use");
    }
    return now - lowMemoryUntilNanos < 0 ? Optional.of(LOW_MEMORY_REASON) : Optional.empty();
  }
}
