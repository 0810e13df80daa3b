package dev.millrace.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Id128;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.testkit.SettableClock;
import dev.millrace.worker.slice.CpuTime;
import dev.millrace.worker.slice.SliceGate;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class SpareSlotsTest {
  private static final JobId JOB = new JobId(new Id128(0, 1));

  @Test
  void onlyAFreeSlotIsLentAndATaskGetsItBack() {
    var gate = new SliceGate(2, new SettableClock(0), CpuTime.ofSystem());
    var threads = new TaskThreads(4);
    var spareSlots = new SpareSlots(gate, threads, 2);
    var first = gate.handle(JOB, Priority.NORMAL);
    var second = gate.handle(JOB, Priority.NORMAL);
    var steps = new Semaphore(0);
    var withoutSlot = new AtomicBoolean();

    first.enter();
    spareSlots.offer(
        JOB,
        Priority.NORMAL,
        () -> {
          steps.release(steps.availablePermits() < 2 ? 1 : 0);
          return true;
        });
    steps.acquireUninterruptibly(2);
    second.enter();
    new SpareSlots(gate, threads, 2).offer(JOB, Priority.NORMAL, () -> withoutSlot.getAndSet(true));
    threads.shutdown();
    threads.awaitEnd();
    first.leave();
    second.leave();

    assertThat(withoutSlot).isFalse();
    assertThat(gate.running()).isZero();
  }
}
