package dev.millrace.catalog.raft;

import static dev.millrace.catalog.raft.TestMasters.bucket;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.catalog.raft.TestMasters.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import org.apache.ratis.server.DivisionProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ElectionTimeoutTest {
  private static final Duration CONFIGURED = Duration.ofMillis(400);

  private final LoadedClock clock = new LoadedClock();

  private static final class LoadedClock implements Clock {
    volatile int slowdown = 1;

    @Override
    public long currentMillis() {
      return Clock.system().currentMillis();
    }

    @Override
    public long nanoTime() {
      return Clock.system().nanoTime();
    }

    @Override
    public Duration stretch(Duration time) {
      return time.multipliedBy(slowdown);
    }
  }

  @Test
  void itDoublesWhileElectionsGiveNoLeader() {
    var timeout = new ElectionTimeout(CONFIGURED, clock, 10);

    assertThat(LongStream.rangeClosed(10, 16).map(term -> timeout.forTerm(term, false).toMillis()))
        .containsExactly(400L, 400L, 400L, 800L, 1600L, 3200L, 3200L);
    assertThat(timeout.forTerm(16, true)).isEqualTo(CONFIGURED);
    assertThat(timeout.forTerm(17, false)).isEqualTo(CONFIGURED);
  }

  @Test
  @Tag("full")
  void overloadedMastersKeepTheirLeaderWhileEachMessageTakesLongerThanTheTimeOut(
      @TempDir Path temp) {
    clock.slowdown = 50;
    try (TestMasters masters = new TestMasters(temp)) {
      masters.electionTimeout = CONFIGURED;
      masters.clock = clock;
      Node leader = masters.found(3);
      long term = leader.replica().term();

      for (Node node : masters.running()) {
        node.onMessage = () -> Waits.pause("message", CONFIGURED.multipliedBy(4));
      }
      masters.client.execute(bucket("slow"));
      masters.running().forEach(node -> node.onMessage = () -> {});

      assertThat(masters.leader()).isSameAs(leader);
      assertThat(leader.replica().term()).isEqualTo(term);
      assertThat(leader.endedTerms).isEmpty();

      // The load ends between Ratis' two questions.
      DivisionProperties ratis = leader.replica().catalog().division().raft().properties();
      int least = ratis.minRpcTimeoutMs();
      clock.slowdown = 1;
      assertThat(ratis.maxRpcTimeoutMs()).isEqualTo(least).isEqualTo(20_000);
      assertThat(ratis.maxRpcTimeoutMs()).isEqualTo(800);
    }
  }
}
