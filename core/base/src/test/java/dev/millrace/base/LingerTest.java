package dev.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LingerTest {
  private static final long MILLI = 1_000_000;

  @Test
  void aWriterThatWasAloneNeverWaits() {
    assertThat(Linger.NONE.holds(1, 0)).isFalse();
    assertThat(Linger.after(1, 0, MILLI).holds(1, MILLI)).isFalse();
  }

  @Test
  void aBatchWaitsForRecentWritersAsLongAsTheLastOneTook() {
    Linger linger = Linger.after(3, MILLI, 3 * MILLI);

    assertThat(linger.atMostNanos()).isEqualTo(2 * MILLI);
    assertThat(linger.holds(2, 4 * MILLI)).isTrue();
    assertThat(linger.holds(3, 4 * MILLI)).isFalse();
    assertThat(linger.holds(1, 1000 * MILLI)).isFalse();
  }

  @Test
  void aBatchThatHungDoesNotHoldUpTheNext() {
    Linger linger = Linger.after(5000, 0, 60_000 * MILLI);

    assertThat(linger.atMostNanos()).isLessThanOrEqualTo(50 * MILLI);
    assertThat(linger.holds(64, 60_000 * MILLI)).isFalse();
  }
}
