package dev.millrace.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.model.cluster.Addresses;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Problem;
import dev.millrace.testkit.MemoryCluster;
import dev.millrace.testkit.SettableClock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClockProblemsTest {
  private static final long NOW = 1_800_000_000_000L;
  private final Member leader = member(1);
  private final Member second = member(2);
  private final Member third = member(3);

  @Test
  void aLeaderThatDiffersFromTheMajorityIsNamed() {
    Duration late = Duration.ofDays(-1);
    var clocks = Map.of(leader, Duration.ZERO, second, late, third, late.plusSeconds(1));
    assertThat(ClockProblems.of(clocks, NOW))
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains(leader.id().brief());
  }

  @Test
  void ofTwoClocksTheLeadersIsBelieved() {
    var clocks = Map.of(leader, Duration.ZERO, second, Duration.ofMinutes(-1));
    assertThat(ClockProblems.of(clocks, NOW))
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains(second.id().brief(), "60 s");
  }

  @Test
  void deadBatteriesAreNamedThoughTheyAreTheMajority() {
    Duration reset = Duration.ofDays(-6000);
    assertThat(ClockProblems.of(Map.of(leader, reset, second, reset, third, Duration.ZERO), NOW))
        .hasSize(2)
        .noneMatch(it -> it.what().contains("10.0.0.3"));
  }

  @Test
  void aCatalogTimeInTheFutureIsAReminder() {
    assertThat(ClockProblems.ofClockJumps(new SettableClock(NOW), NOW)).isEmpty();
    assertThat(ClockProblems.ofClockJumps(new SettableClock(0), NOW))
        .singleElement()
        .matches(Problem::reminder)
        .extracting(Problem::what)
        .asString()
        .contains("2027-01-15T08:00:00Z");
  }

  private static Member member(int number) {
    Member plain = MemoryCluster.member(number);
    return new Member(
        plain.id(),
        plain.curveKey(),
        plain.roles(),
        plain.labels(),
        new Addresses("10.0.0." + number, 1, 2, 3, 4),
        1,
        plain.standing(),
        plain.liveness(),
        Bytes.EMPTY);
  }
}
