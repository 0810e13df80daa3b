package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StartWaitTest {
  @Test
  void aReplayIsAwaitedAndShownAndIdlenessIsNot() {
    List<String> told = new ArrayList<>();
    var wait = new StartWait(told::add);
    assertThat(IntStream.range(0, 1000)).allMatch(step -> wait.shouldKeepWaiting(step / 100, 10));
    assertThat(told.getLast()).endsWith("at entry 10 of 10");
    assertThat(IntStream.range(0, 1000).takeWhile(_ -> wait.shouldKeepWaiting(10, 10)))
        .hasSize(StartWait.MAX_IDLE_STEPS - 1);
  }
}
