package dev.millrace.worker.scratch;

import static dev.millrace.base.ByteUnits.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Step;
import dev.millrace.worker.scratch.WriteCachePolicy.Kind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class WriteCachePolicyTest {
  private static final WriteCounts LINES = new WriteCounts(100_000, 600_000, 1);

  private final WriteCachePolicy policy = new WriteCachePolicy();

  private static Kind kind(String account, String name) {
    return Kind.of(Optional.of(account), Optional.empty(), Step.of(List.of("sh")).withName(name));
  }

  @Test
  void smallWritesTurnTheCacheOnForThatAccountsStepsOfTheSameTool() {
    policy.record(kind("anna", "ALIGN (liver)"), /* wasCached= */ false, LINES);
    policy.record(kind("anna", "sort"), /* wasCached= */ false, LINES);

    assertThat(List.of(kind("anna", "ALIGN (lung)"), kind("anna", "sort_12")))
        .allMatch(policy::cachesWrites);
    assertThat(List.of(kind("ben", "ALIGN (liver)"), kind("anna", "INDEX (liver)")))
        .noneMatch(policy::cachesWrites);
  }

  @Test
  void largeWritesSmallFilesAndFewWritesLeaveItOff() {
    for (WriteCounts writes :
        List.of(
            new WriteCounts(8192, GIB, 1),
            new WriteCounts(5000, 500_000, 5000),
            new WriteCounts(500, 500, 1))) {
      policy.record(kind("anna", "tool"), /* wasCached= */ false, writes);
      assertThat(policy.cachesWrites(kind("anna", "tool"))).as("%s", writes).isFalse();
    }
  }

  @Test
  void theCacheStaysOnUntilItCostsMoreThanItSaved() {
    Kind kind = kind("anna", "tool");
    policy.record(kind, /* wasCached= */ false, LINES);

    policy.record(kind, /* wasCached= */ true, new WriteCounts(1, 600_000, 1));
    assertThat(policy.cachesWrites(kind)).isTrue();
    policy.record(kind, /* wasCached= */ true, new WriteCounts(10_000, 10 * GIB, 1));
    assertThat(policy.cachesWrites(kind)).isFalse();
  }
}
