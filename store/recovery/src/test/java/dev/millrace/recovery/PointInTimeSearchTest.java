package dev.millrace.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.catalog.Lineage;
import dev.millrace.recovery.CopyHistory.Place;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Which entry was the last one at a moment, when clocks say these times one after the other.
final class PointInTimeSearchTest {
  private static final Lineage LIFE = new Lineage(1, new Id128(1, 1));
  private static final long NOW = 1_000_000;

  private static PointInTimeSearch search(long wanted, long... times) {
    PointInTimeSearch search = new PointInTimeSearch(wanted, NOW);
    for (int i = 0; i < times.length; i++) {
      search.next(new Place(LIFE, i), times[i]);
    }
    return search;
  }

  private static long last(long wanted, long... times) {
    return search(wanted, times).bestPosition().map(Place::index).orElse(-1L);
  }

  @Test
  void aClockThatGoesOnIsBelieved() {
    long[] times = {10, 20, 20, 30};
    assertThat(last(9, times)).isEqualTo(-1);
    assertThat(last(10, times)).isZero();
    assertThat(last(19, times)).isZero();
    assertThat(last(20, times)).isEqualTo(2);
    assertThat(last(NOW, times)).isEqualTo(3);
    assertThat(search(20, times).contradictingEntries()).isZero();
  }

  @Test
  void oneEntryWithTheClockAheadHidesNothing() {
    long[] times = {10, 20, 900, 30, 40, 50};
    assertThat(last(20, times)).isEqualTo(1);
    assertThat(last(30, times)).isEqualTo(3);
    assertThat(last(45, times)).isEqualTo(4);
    assertThat(search(45, times).contradictingEntries()).isEqualTo(1);
  }

  @Test
  void oneEntryWithTheClockBackDrawsNothingIn() {
    long[] times = {100, 200, 300, 5, 310};
    assertThat(last(99, times)).isEqualTo(-1);
    assertThat(last(150, times)).isZero();
    assertThat(last(300, times)).isEqualTo(3);
    assertThat(search(150, times).contradictingEntries()).isEqualTo(1);
  }

  @Test
  void timesThatAreStillToComeAreNotCounted() {
    long later = NOW + 1;
    long[] times = {10, later, later, later, later, 20};
    assertThat(last(20, times)).isEqualTo(5);
    assertThat(last(15, times)).isEqualTo(4);
  }

  @Test
  void ofPlacesThatAreAsLikelyTheLastIsTaken() {
    assertThat(last(20, 10, 900, 15)).isEqualTo(2);
    assertThat(search(5).bestPosition()).isEqualTo(Optional.empty());
  }
}
