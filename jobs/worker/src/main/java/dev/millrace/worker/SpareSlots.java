package dev.millrace.worker;

import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.worker.slice.SliceGate;
import dev.millrace.worker.slice.SlotHandle;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// Lends idle slots to tasks that can use more than one. A *slot* is a worker's capacity to compute
/// one task at a time, usually one core. Thread-safe.
final class SpareSlots {
  private final SliceGate gate;
  private final TaskThreads threads;
  private final int slots;

  /// Limits the helper threads to one fewer than the slots, because the task itself has one slot.
  private final Semaphore permits;

  SpareSlots(SliceGate gate, TaskThreads threads, int slots) {
    this.gate = gate;
    this.threads = threads;
    this.slots = slots;
    this.permits = new Semaphore(slots - 1);
  }

  /// If a slot is free, calls `doSomeWork` repeatedly on another thread in that slot, until it
  /// returns false or another task needs the slot. The time is charged to the job.
  void offer(JobId job, Priority priority, BooleanSupplier doSomeWork) {
    if (gate.running() >= slots || !permits.tryAcquire()) {
      return;
    }
    try {
      threads.execute(() -> workInIdleSlot(gate.handle(job, priority), doSomeWork));
    } catch (RejectedExecutionException _) {
      // The worker is closing, and the task does its work alone.
      permits.release();
    }
  }

  private void workInIdleSlot(SlotHandle handle, BooleanSupplier doSomeWork) {
    try {
      // These two calls act as a try-acquire: an abandoned handle never waits, so enter() takes a
      // slot only if one is free. Slots are numbered from 1, and slot() is 0 if it got none.
      handle.abandon();
      handle.enter();
      boolean hasMoreWork = handle.slot() > 0;
      while (hasMoreWork && gate.waiting() == 0) {
        hasMoreWork = doSomeWork.getAsBoolean();
      }
    } finally {
      handle.leave();
      permits.release();
    }
  }
}
