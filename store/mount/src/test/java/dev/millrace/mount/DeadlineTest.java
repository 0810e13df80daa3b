package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class DeadlineTest {
  private final CountDownLatch answered = new CountDownLatch(1);

  @Test
  void aSilentCallIsGivenUpAndLearnsIt() throws Exception {
    CompletableFuture<Deadline.Progress> begun = new CompletableFuture<>();
    try (Deadline deadline = new Deadline(Duration.ofMillis(20), Clock.system())) {
      assertThatThrownBy(() ->
              deadline.call(
                  "lab/a",
                  progress -> {
                    begun.complete(progress);
                    Waits.uninterrupted(answered::await);
                    return "late";
                  }))
          .hasMessageStartingWith("lab/a: the store has not responded for 20 ms");
      assertThatThrownBy(begun.get()::restart).isInstanceOf(IOException.class);
    } finally {
      answered.countDown();
    }
  }

  @Test
  void closingEndsTheCallsInFlightAndLaterOnes() {
    Deadline deadline = new Deadline(Duration.ofHours(1), Clock.system());
    assertThat(deadline.<String>call("lab/a", _ -> "answer")).isEqualTo("answer");
    assertThatThrownBy(() ->
            deadline.call(
                "lab/a",
                _ -> {
                  deadline.close();
                  Waits.uninterrupted(answered::await);
                  return "late";
                }))
        .hasMessageContaining("the mount has stopped");
    answered.countDown();
    assertThatThrownBy(() -> deadline.call("lab/b", _ -> "answer"))
        .hasMessageContaining("the mount has stopped");
  }
}
