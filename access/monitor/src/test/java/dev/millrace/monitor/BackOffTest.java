package dev.millrace.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackOffTest {
  private final BackOff backOff = new BackOff();
  private long now = -TimeUnit.SECONDS.toNanos(10);

  private long crash() {
    backOff.started(now);
    Duration pause = backOff.ended(now);
    now += pause.toNanos();
    assertThat(backOff.due(now - 1)).isFalse();
    assertThat(backOff.due(now)).isTrue();
    return pause.toSeconds();
  }

  @Test
  void pausesDoubleUpToAMinuteAndALoopStaysOne() {
    assertThat(backOff.due(now)).isTrue();
    assertThat(Stream.generate(this::crash).limit(10))
        .containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L, 60L);
    assertThat(backOff.loop()).contains("crash loop: 10 in 5 min");
  }

  @Test
  void aMinuteOfRunningEndsALoop() {
    while (backOff.loop().isEmpty()) {
      crash();
    }
    backOff.started(now);
    now += BackOff.STABLE.toNanos();
    backOff.running(now - 1);
    assertThat(backOff.loop()).isPresent();
    backOff.running(now);
    assertThat(backOff.loop()).isEmpty();
    assertThat(crash()).isOne();
  }
}
