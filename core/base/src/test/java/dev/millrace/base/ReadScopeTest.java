package dev.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ReadScopeTest implements Clock {
  private long nanos;

  @Override
  public long currentMillis() {
    return 0;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  /// Runs a query, and returns whether it could reuse a barrier.
  private static boolean reuses() {
    return ReadScope.query(barrier -> {
      boolean passed = barrier.point().isPresent();
      barrier.set(Optional.of(new ReadBarrier.Point(1, 1)));
      return passed;
    });
  }

  private boolean reusesAfter(Runnable event) {
    return ReadScope.call(
        this,
        () -> {
          assertThat(reuses()).as("the first query of a scope").isFalse();
          event.run();
          return reuses();
        });
  }

  private static <T> T onAnotherThread(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread.ofVirtual()::start).join();
  }

  @Test
  void onlyTheQueriesOfOneScopeAndThreadShareABarrier() {
    assertThat(reusesAfter(() -> assertThat(ReadScope.call(ReadScopeTest::reuses)).isTrue()))
        .isTrue();
    assertThat(reusesAfter(() -> assertThat(onAnotherThread(ReadScopeTest::reuses)).isFalse()))
        .isTrue();
    assertThat(reuses()).isFalse();
    assertThat(reuses()).isFalse();
  }

  @Test
  void aBarrierExpiresWhenTheRequestMayHaveHeardOfANewerWrite() {
    assertThat(reusesAfter(ReadScope::expire)).isFalse();
    assertThat(reusesAfter(() -> Waits.pause("retry", Duration.ZERO))).isFalse();
    assertThat(reusesAfter(() -> CompletableFuture.runAsync(ReadScope::expireAll).join()))
        .isFalse();
  }

  @Test
  void aBarrierAgesFromItsStartAndServesForASecond() {
    assertThat(reusesAfter(() -> nanos += 999_999_999)).isTrue();
    assertThat(reusesAfter(() -> nanos += 1_000_000_000)).isFalse();
    assertThat(reusesDuring(() -> nanos += 1_000_000_000)).isFalse();
  }

  @Test
  void aChangeDuringABarrierExpiresItButItsOwnCallDoesNot() {
    assertThat(reusesDuring(ReadScope::expireAll)).isFalse();
    assertThat(reusesDuring(ReadScope::expire)).isTrue();
  }

  private boolean reusesDuring(Runnable event) {
    return ReadScope.call(
        this,
        () -> {
          ReadScope.query(barrier -> {
            event.run();
            barrier.set(Optional.of(new ReadBarrier.Point(1, 1)));
            return true;
          });
          return reuses();
        });
  }

  @Test
  void nothingIsSharedAfterTheEndOfAScope() {
    assertThat(
            reusesAfter(() -> {
              ReadScope.end();
              assertThat(reuses()).isFalse();
            }))
        .isFalse();
  }
}
