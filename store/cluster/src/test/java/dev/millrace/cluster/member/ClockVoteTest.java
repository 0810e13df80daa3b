package dev.millrace.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ClockVoteTest {
  private static final long NOW = 1_900_000_000_000L;
  private static final long YEAR = Duration.ofDays(365).toMillis();

  private static ClockVote vote(int voters, long... errors) {
    List<ClockVote.Reading> readings =
        IntStream.range(0, errors.length)
            .mapToObj(i -> new ClockVote.Reading("pc" + i, NOW + errors[i]))
            .toList();
    return ClockVote.of(readings, voters, 0, () -> NOW).orElseThrow();
  }

  @Test
  void aMinorityNeverMovesTheTime() {
    var random = new SplittableRandom(Seeds.seed("votes"));
    for (int round = 0; round < Seeds.rounds(2000); round++) {
      long[] errors = random.longs(random.nextInt(3, 8), -1000, 1000).toArray();
      for (int wrong = 0; wrong < (errors.length - 1) / 2; wrong++) {
        errors[random.nextInt(errors.length)] = (long) random.nextInt(-2, 3) << random.nextInt(40);
      }
      ClockVote vote = vote(errors.length, errors);
      assertThat(vote.confirmed()).isTrue();
      assertThat(vote.millis()).isBetween(NOW - 1000, NOW + 1000);
      assertThat(vote.correctedMillis(NOW + YEAR, 5_000_000)).isEqualTo(vote.millis() + 5);
    }
  }

  @Test
  void aMajorityConfirmsAJump() {
    assertThat(vote(3, 0, YEAR, YEAR)).isEqualTo(new ClockVote(NOW + YEAR, 0, true));
  }

  @Test
  void withoutAMajorityTheSteadyClockWinsAndConfirmsNothing() {
    assertThat(
            List.of(
                vote(2, YEAR, 0),
                vote(3, 0, -YEAR),
                vote(5, YEAR, YEAR, 0),
                vote(3, -20 * YEAR, -20 * YEAR, 0)))
        .containsOnly(new ClockVote(NOW, 0, false));
  }

  @Test
  void theNodesOfOneMachineAreOneClock() {
    var readings = Collections.nCopies(3, new ClockVote.Reading("pc", NOW + YEAR));
    assertThat(ClockVote.of(readings, 3, 0, () -> NOW).orElseThrow().confirmed()).isFalse();
  }
}
