package dev.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LoadFactorTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private long now = -7;
  private LoadFactor loadFactor = LoadFactor.idle(now);

  /// Lets seconds pass with four samples each, and returns how far the paced time has advanced.
  private Duration run(int seconds, double runnable) {
    long before = loadFactor.pacedNanosAt(now);
    for (int i = 0; i < 4 * seconds; i++) {
      now += SECOND.toNanos() / 4;
      loadFactor = loadFactor.withSample(now, runnable);
    }
    return Duration.ofNanos(loadFactor.pacedNanosAt(now) - before);
  }

  @Test
  void aMachineThatIsOnlyBusyKeepsItsTimeOuts() {
    assertThat(run(60, 4)).hasSeconds(60);
    assertThat(loadFactor.stretch(SECOND)).isEqualTo(SECOND);
  }

  @Test
  void timeOutsGrowWithinASecondOfOverloadAndShrinkAfterIt() {
    run(1, 24);
    assertThat(loadFactor.stretch(SECOND)).isGreaterThan(Duration.ofSeconds(4));

    run(30, 24);
    assertThat(run(60, 24)).isCloseTo(Duration.ofSeconds(10), Duration.ofMillis(1));

    run(2, 1);
    assertThat(loadFactor.stretch(SECOND)).isEqualTo(SECOND);
    assertThat(run(5, 1)).hasSeconds(5);
  }

  @Test
  void aTimeOutHasALimitAtAnyLoad() {
    run(10, 5000);
    assertThat(loadFactor.stretch(SECOND)).hasSeconds(16);
  }

  @Test
  void theRunQueueIsTheFourthFieldOfTheLoadAverage() {
    assertThat(MachineLoad.runnable("45.10 20.03 8.77 47/512 9001\n")).isEqualTo(47);
    assertThat(MachineLoad.runnable("")).isZero();
    assertThat(MachineLoad.runnable("a b c d/e")).isZero();
  }
}
