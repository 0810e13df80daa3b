package dev.millrace.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.SettableClock;
import org.junit.jupiter.api.Test;

final class CallTimesTest {
  private final SettableClock clock = new SettableClock(0);
  private final CallTimes times = new CallTimes(clock);

  @Test
  void aSlowCallCountsWhileItRunsAndUntilTheNextOneEnds() {
    times.run(() -> {
      clock.advanceMillis(30_000);
      assertThat(times.oldest()).hasSeconds(30);
    });
    assertThat(times.oldest()).isZero();
    assertThat(times.delay()).hasSeconds(30);
    times.run(() -> {});
    assertThat(times.delay()).isZero();
  }

  @Test
  void anIdleDiskIsNotSlowForEver() {
    times.run(() -> clock.advanceMillis(30_000));
    clock.advanceMillis(60_000);
    assertThat(times.delay()).isZero();
  }
}
