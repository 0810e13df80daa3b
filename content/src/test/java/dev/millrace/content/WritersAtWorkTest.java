package dev.millrace.content;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.testkit.SettableClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WritersAtWorkTest {
  @Test
  void aWriterEndsBeforeTheCatalogForgetsCondemnedChunks() {
    SettableClock clock = new SettableClock(0);
    WritersAtWork writers = new WritersAtWork(clock);
    WritersAtWork.Ticket ticket = writers.begin();
    clock.advanceMillis(Duration.ofDays(29).toMillis() - 1);
    writers.checkAge(ticket);
    clock.advanceMillis(1);
    assertThatThrownBy(() -> writers.checkAge(ticket)).hasMessageContaining("more than 29 days");
  }
}
