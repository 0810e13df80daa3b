package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class QuorumPollsTest {
  private final Map<String, CompletableFuture<Boolean>> answers = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private final QuorumPolls<String> patient = new QuorumPolls<>(Duration.ofHours(1));

  private Set<String> run(QuorumPolls<String> polls) {
    asked.clear();
    return polls.run(
        List.of("a", "b", "c"),
        voter -> {
          asked.add(voter);
          return answers.getOrDefault(voter, CompletableFuture.completedFuture(true));
        },
        agreeing -> agreeing.size() >= 2);
  }

  @Test
  void theLastMajorityIsAskedAloneAndSometimesAll() {
    int questions = 0;
    for (int i = 0; i < QuorumPolls.FULL_POLL_INTERVAL; i++) {
      assertThat(run(patient)).containsOnly("a", "b");
      questions += asked.size();
    }
    assertThat(questions).isEqualTo(2 * QuorumPolls.FULL_POLL_INTERVAL + 2);
  }

  @Test
  void anEarlierYesDoesNotCount() {
    run(patient);
    answers.put("b", CompletableFuture.completedFuture(false));
    assertThat(run(patient)).containsOnly("a", "c");
    answers.put("c", CompletableFuture.failedFuture(new IllegalStateException()));
    assertThat(run(patient)).containsOnly("a");
    assertThat(asked).containsExactly("a", "c", "b");
  }

  @Test
  void aSilentVoterIsPassedOverAndThenLeftOut() {
    QuorumPolls<String> polls = new QuorumPolls<>(Duration.ofMillis(1));
    run(polls);
    answers.put("b", new CompletableFuture<>());
    assertThat(run(polls)).containsOnly("a", "c");
    assertThat(run(polls)).containsOnly("a", "c");
    assertThat(asked).containsExactly("a", "c");
  }
}
