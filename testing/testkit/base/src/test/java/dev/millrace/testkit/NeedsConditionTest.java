package dev.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class NeedsConditionTest {
  private final NeedsCondition condition = new NeedsCondition();

  @Test
  void anUnmetNeedIsASkipWithItsReasonAndInCiAFailure() {
    Set<String> tags = Set.of("slow", "needs:abacus");

    assertThat(condition.evaluate(tags, false).isDisabled()).isTrue();
    assertThat(condition.evaluate(tags, false).getReason().orElseThrow()).contains("abacus");
    assertThatThrownBy(() -> condition.evaluate(tags, true)).hasMessageContaining("abacus");
  }

  @Test
  @Tag("needs:perl")
  void aMetNeedLetsTheTestRun() {
    assertThat(condition.evaluate(Set.of("slow", "needs:perl"), true).isDisabled()).isFalse();
  }
}
