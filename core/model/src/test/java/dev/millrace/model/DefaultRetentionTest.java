package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.BucketSettings.DefaultRetention;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DefaultRetentionTest {
  private static long end(int years) {
    return new DefaultRetention(ObjectLock.Mode.COMPLIANCE, years, true).from(0).untilMillis();
  }

  @Test
  void everyCountGivesAnEndInTheFuture() {
    assertThat(end(1)).isEqualTo(Duration.ofDays(365).toMillis());
    assertThat(end(Integer.MAX_VALUE)).isGreaterThan(end(100));
    assertThat(end(Integer.MIN_VALUE)).isEqualTo(end(1));
  }

  @Test
  void theEndStopsAtTheLastTimeThatCanBeStored() {
    var retention = new DefaultRetention(ObjectLock.Mode.COMPLIANCE, 1, false);
    assertThat(retention.from(Long.MAX_VALUE - 1).untilMillis()).isEqualTo(Long.MAX_VALUE);
  }
}
