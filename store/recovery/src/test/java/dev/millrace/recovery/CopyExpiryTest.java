package dev.millrace.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.catalog.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CopyExpiryTest {
  private static final long NOW = 1000;
  private static final long HORIZON = 900;

  /// Checkpoints 1, 2, 3 … made at these times, a copy of the log before each but the first; the
  /// first index that is kept.
  private static long firstKept(long horizon, long now, long... made) {
    Lineage lineage = new Lineage(1, new Id128(1, 1));
    List<CopyName> copies = new ArrayList<>();
    for (int i = 0; i < made.length; i++) {
      copies.add(new CopyName.Checkpoint(lineage, i + 1, made[i]));
      if (i > 0) {
        copies.add(new CopyName.Log(lineage, i + 1, i + 1));
      }
    }
    List<CopyName> kept = kept(copies, horizon, now);
    long first =
        kept.stream()
            .filter(CopyName.Checkpoint.class::isInstance)
            .mapToLong(CopyName::lastIndex)
            .min()
            .orElseThrow();
    assertThat(kept.stream().filter(CopyName.Log.class::isInstance).map(CopyName::lastIndex))
        .containsExactlyInAnyOrderElementsOf(
            LongStream.rangeClosed(first + 1, made.length).boxed().toList());
    return first;
  }

  @Test
  void theNewestOldCheckpointIsKeptAndWhatFollowsIt() {
    assertThat(firstKept(HORIZON, NOW, 700, 800, 950, 990)).isEqualTo(2);
    assertThat(firstKept(HORIZON, NOW, 950, 990)).isEqualTo(1);
    assertThat(firstKept(HORIZON, NOW, 700, 800)).isEqualTo(2);
  }

  @Test
  void aCheckpointWithTheClockBackIsNoOlderThanTheOneBeforeIt() {
    assertThat(firstKept(HORIZON, NOW, 700, 950, 10, 990)).isEqualTo(1);
  }

  @Test
  void aCheckpointWithTheClockAheadKeepsNothingForEver() {
    assertThat(firstKept(HORIZON, NOW, 700, 5000, 800, 950)).isEqualTo(3);
    assertThat(firstKept(HORIZON, NOW, 950, 5000, 960)).isEqualTo(1);
  }

  @Test
  void aClockThatIsBackRemovesNothing() {
    assertThat(firstKept(-90, 10, 700, 800, 950)).isEqualTo(1);
  }

  @Test
  void copiesOfEarlierLivesAreOlder() {
    Lineage first = new Lineage(1, new Id128(1, 1));
    Lineage second = new Lineage(2, new Id128(2, 2));
    CopyName base = new CopyName.Checkpoint(second, 5, 850);
    CopyName log = new CopyName.Log(second, 6, 9);
    assertThat(
            kept(
                List.of(
                    new CopyName.Checkpoint(first, 2, 800),
                    new CopyName.Log(first, 3, 90),
                    base,
                    log),
                HORIZON,
                NOW))
        .containsExactlyInAnyOrder(base, log);
  }

  private static List<CopyName> kept(List<CopyName> copies, long horizon, long now) {
    return copies.stream()
        .filter(CopyExpiry.expired(copies.stream(), horizon, now).negate())
        .toList();
  }
}
