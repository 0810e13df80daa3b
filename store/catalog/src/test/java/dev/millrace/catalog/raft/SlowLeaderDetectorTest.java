package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.net.LeadershipTerm;
import dev.millrace.net.WriteLatency;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SlowLeaderDetectorTest {
  @Test
  void aSlowLeaderStepsDownOnlyForAQuickMajority(@TempDir Path folder) {
    try (var masters = new TestMasters(folder)) {
      masters.electionTimeout = Duration.ofSeconds(2);
      TestMasters.Node leader = masters.found(3);
      LeadershipTerm term = leader.terms.getLast();
      TestMasters.Node busy = masters.followers().getFirst();
      busy.latency = new WriteLatency(Duration.ofSeconds(3), false);
      leader.latency = new WriteLatency(Duration.ofSeconds(6), true);
      leader.slownessAsked.set(0);
      TestMasters.await(() -> assertThat(leader.slownessAsked).hasValueGreaterThan(4));
      assertThat(leader.endedTerms).doesNotContain(term);

      busy.latency = WriteLatency.NONE;
      TestMasters.await(() ->
          assertThat(masters.leader())
              .as("after %s terms", leader.terms.size())
              .isNotEqualTo(leader));
      masters.assertWorking("later");
    }
  }
}
