package dev.millrace.base;

import java.time.Duration;

/// The machine's real clock. `INSTANCE` is [Clock#system], and `PACED` is its [Clock#paced] view,
/// whose `nanoTime` slows down while the machine is overloaded (see [MachineLoad]).
enum SystemClock implements Clock {
  INSTANCE,
  PACED;

  /// Returns the wall-clock time, which is never slowed down.
  @Override
  public long currentMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long nanoTime() {
    return this == PACED
        ? MachineLoad.loadFactor().pacedNanosAt(System.nanoTime())
        : System.nanoTime();
  }

  @Override
  public Uptime uptime() {
    return Uptime.ofMachine().orElseGet(Clock.super::uptime);
  }

  @Override
  public Duration stretch(Duration time) {
    return MachineLoad.loadFactor().stretch(time);
  }

  @Override
  public Clock paced() {
    return PACED;
  }
}
