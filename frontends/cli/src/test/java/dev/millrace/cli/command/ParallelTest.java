package dev.millrace.cli.command;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.local.StopSignal;
import dev.millrace.sync.Parallel;
import org.junit.jupiter.api.Test;

final class ParallelTest {
  @Test
  void aTransferThatThrowsAnErrorDoesNotCountAsFinished() {
    Error error = new StackOverflowError();
    try (Parallel transfers = new Parallel(new StopSignal())) {
      transfers.start(
          1,
          () -> {
            throw error;
          });
      assertThatThrownBy(transfers::finish).isSameAs(error);
    }
  }
}
