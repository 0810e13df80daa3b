package dev.millrace.net.messenger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.net.messenger.ReconnectPolicy.Step;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReconnectPolicyTest {
  private static final long MILLI = Duration.ofMillis(1).toNanos();

  /// Near the end of the range, since only differences of such times mean something.
  private long now = Long.MAX_VALUE - 2000 * MILLI;

  private final ReconnectPolicy reconnects = new ReconnectPolicy(now);

  private Step after(long millis) {
    now += millis * MILLI;
    return reconnects.step(now);
  }

  private void open() {
    assertThat(after(0)).isEqualTo(Step.CONNECT);
    reconnects.onMessageReceived(now);
  }

  @Test
  void aQuietPeerIsAskedForASignOfLifeEachSecond() {
    open();
    assertThat(after(999)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.ASK);
    assertThat(after(999)).isEqualTo(Step.NONE);
    reconnects.onMessageReceived(now);
    assertThat(after(999)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.ASK);
  }

  @Test
  void threeSecondsOfSilenceMakeANewConnection() {
    open();
    assertThat(after(1000)).isEqualTo(Step.ASK);
    assertThat(after(1000)).isEqualTo(Step.ASK);
    assertThat(after(1000)).isEqualTo(Step.CONNECT);
    assertThat(reconnects.isOpen()).isFalse();
  }

  @Test
  void refusalsAreFollowedByLongerAndLongerWaits() {
    for (long wait : new long[] {100, 200, 400, 800, 1600, 3200, 6400, 6400}) {
      assertThat(after(0)).isEqualTo(Step.CONNECT);
      reconnects.onConnectionLost(now);
      assertThat(after(wait - 1)).isEqualTo(Step.NONE);
      now += MILLI;
    }
    open();
    reconnects.onConnectionLost(now);
    assertThat(after(99)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.CONNECT);
  }

  /// Else a thousand nodes that connect at once would never get through.
  @Test
  void aConnectionHasLongerToOpenEachTime() {
    assertThat(after(0)).isEqualTo(Step.CONNECT);
    reconnects.onGreeting(now);
    assertThat(after(2999)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.CLOSE);
    assertThat(after(100)).isEqualTo(Step.CONNECT);
    reconnects.onGreeting(now);
    assertThat(after(5999)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.CLOSE);
  }

  @Test
  void aConnectionThatIsNotGreetedIsMadeAgainSoon() {
    assertThat(after(0)).isEqualTo(Step.CONNECT);
    for (long wait : new long[] {250, 500, 1000}) {
      assertThat(after(wait - 1)).isEqualTo(Step.NONE);
      assertThat(after(1)).isEqualTo(Step.CONNECT);
    }
    assertThat(after(1999)).isEqualTo(Step.NONE);
    assertThat(after(1)).isEqualTo(Step.CLOSE);
    assertThat(after(100)).isEqualTo(Step.CONNECT);
    assertThat(after(499)).isEqualTo(Step.NONE);
  }

  @Test
  void aSignOfLifeByAnotherWayEndsWhatIsStuckAlone() {
    open();
    reconnects.heardElsewhere(now + 1400 * MILLI);
    assertThat(reconnects.isOpen()).isTrue();
    now += 1600 * MILLI;
    reconnects.heardElsewhere(now);
    assertThat(after(0)).isEqualTo(Step.CONNECT);
    reconnects.onGreeting(now);
    reconnects.heardElsewhere(now + 1400 * MILLI);
    assertThat(after(1400)).isEqualTo(Step.NONE);
    now += 200 * MILLI;
    reconnects.heardElsewhere(now);
    assertThat(after(0)).isEqualTo(Step.CONNECT);
    reconnects.onConnectionLost(now);
    reconnects.heardElsewhere(now);
    assertThat(after(0)).isEqualTo(Step.CONNECT);
  }
}
