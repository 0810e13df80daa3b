package dev.millrace.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.local.StopSignal;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParallelTest {
  private final StopSignal stop = new StopSignal();

  @Test
  void finishRethrowsAnError() {
    Error error = new StackOverflowError();
    try (Parallel transfers = new Parallel(stop)) {
      transfers.start(
          1,
          () -> {
            throw error;
          });
      assertThatThrownBy(transfers::finish).isSameAs(error);
    }
  }

  @Test
  void aFailureStopsTheOtherTransfers() {
    var failure = new IllegalStateException();
    var started = new AtomicBoolean();
    try (Parallel transfers = new Parallel(stop)) {
      transfers.start(
          1,
          () -> {
            throw failure;
          });
      transfers.awaitRunning();
      assertThat(stop.requested()).isTrue();
      assertThatThrownBy(() -> transfers.start(1, () -> started.set(true))).isSameAs(failure);
      assertThatThrownBy(transfers::finish).isSameAs(failure);
    }
    assertThat(started).isFalse();
  }

  @Test
  void anInterruptedCommandDoesNotFinishNormally() {
    try (Parallel transfers = new Parallel(stop)) {
      transfers.start(1, stop::request);
      assertThatThrownBy(transfers::finish).hasMessageContaining("interrupted");
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 16", "1048576, 16", "1048577, 4", "8388608, 4", "8388609, 2"})
  void theSizeLimitsHowManyTransfersRunAtOnce(long sizeBytes, int limit)
      throws InterruptedException {
    var gate = new Semaphore(0);
    var finished = new AtomicInteger();
    try (Parallel transfers = new Parallel(stop)) {
      var accepted = new AtomicInteger();
      Thread starter =
          Thread.ofPlatform()
              .daemon()
              .start(() -> {
                for (int i = 0; i < 20; i++) {
                  transfers.start(
                      sizeBytes,
                      () -> {
                        gate.acquireUninterruptibly();
                        finished.incrementAndGet();
                      });
                  accepted.incrementAndGet();
                }
              });
      while (starter.isAlive() && !isWaitingForASlot(starter)) {
        Thread.onSpinWait();
      }
      int concurrent = accepted.get();
      gate.release(20);
      starter.join();
      transfers.finish();
      assertThat(concurrent).isEqualTo(limit);
      assertThat(finished).hasValue(20);
    }
  }

  private static boolean isWaitingForASlot(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker != null && blocker.getClass().getEnclosingClass() == Semaphore.class;
  }
}
