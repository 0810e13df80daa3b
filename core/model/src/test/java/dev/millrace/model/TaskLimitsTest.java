package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ByteUnits;
import org.junit.jupiter.api.Test;

final class TaskLimitsTest {
  @Test
  void defaultLimitsGrowWithTheInputAndOthersStay() {
    assertThat(TaskLimits.USUAL.forInput(0)).isEqualTo(TaskLimits.USUAL);
    assertThat(TaskLimits.USUAL.forInput(128 * ByteUnits.MIB)).isEqualTo(TaskLimits.USUAL);
    assertThat(TaskLimits.USUAL.withOutput(5).forInput(ByteUnits.GIB - 1))
        .isEqualTo(new TaskLimits(ByteUnits.GIB, 64, 1000, 4 * ByteUnits.GIB, 5, 80 * 60_000));
    assertThat(TaskLimits.USUAL.forInput(Long.MAX_VALUE).outputBytes()).isEqualTo(1L << 50);
  }
}
