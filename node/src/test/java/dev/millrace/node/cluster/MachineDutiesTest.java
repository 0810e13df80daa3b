package dev.millrace.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Bytes;
import dev.millrace.base.Clock;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.node.fixture.HomeCommands;
import dev.millrace.records.Records;
import dev.millrace.testkit.SettableClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The duties of a home on which no node runs.
@Tag("slow")
final class MachineDutiesTest {
  @TempDir Path temp;

  private final SettableClock clock = new SettableClock(Clock.system().currentMillis());

  /// Opens the home a minute later. Its end does the last round.
  private void command(RecordChange change) {
    clock.advanceMillis(Duration.ofMinutes(1).toMillis());
    try (EmbeddedNode node = EmbeddedNode.open(temp.resolve("home"), clock)) {
      new Records(node.catalog()).change(change);
    }
  }

  @Test
  void aDutyThatFailsAtTheEndOfEachCommandIsListedAndUnhealthyUntilItSucceeds() {
    for (int i = 0; i < 3; i++) {
      command(RecordChange.put("erasure", "damaged", Bytes.copyOf("{".getBytes(UTF_8))));
    }
    assertThat(HomeCommands.run(temp, "duties", 0))
        .containsPattern("erasures +failing +- +3 +\\S")
        .containsPattern("catalog-copy +stopped +2\\d{3}-")
        .containsPattern("rules +stopped +- +0")
        .contains("no node is running");
    assertThat(HomeCommands.run(temp, "health", 1))
        .containsPattern("problem: duty erasures of node \\w+ keeps failing: ");
    assertThat(temp.resolve("home/logs/millrace.log"))
        .content()
        .contains("event=duty-keeps-failing duty=erasures", "PendingErasures.step")
        .containsPattern("event=upkeep-failed task=erasures reason=\".+\" failures=1");

    command(RecordChange.delete("erasure", "damaged"));
    HomeCommands.run(temp, "health", 0);
    assertThat(HomeCommands.run(temp, "duties --json", 0).replaceAll("\\s", ""))
        .containsPattern(
            "\"name\":\"erasures\"[^}]*\"last_success\":\"2[^}]*\"failures\":0,\"last_error\":null");
  }
}
