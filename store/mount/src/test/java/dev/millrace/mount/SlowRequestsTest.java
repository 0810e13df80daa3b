package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.SettableClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowRequestsTest {
  @Test
  void aSlowRequestIsReportedOnceWhileItWaitsAndAgainWhenItEnds() {
    var clock = new SettableClock(0);
    List<String> messages = new ArrayList<>();
    try (var requests = new SlowRequests(clock, report -> messages.add(report.message()))) {
      try (var _ = requests.begin("read", () -> "/reads/a.bam")) {
        try (var _ = requests.begin("getattr", () -> "/quick")) {
          clock.advanceMillis(9000);
          requests.reportWaiting();
        }
        for (int i = 0; i < 3; i++) {
          clock.advanceMillis(1000);
          requests.reportWaiting();
        }
      }
      requests.reportWaiting();
    }

    assertThat(messages)
        .containsExactly(
            "slow request: read of '/reads/a.bam' is still waiting after 10 s",
            "slow request: read of '/reads/a.bam' took 12 s");
  }
}
