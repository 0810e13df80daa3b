package dev.millrace.worker;

import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.worker.slice.Pipeline;
import dev.millrace.worker.slice.SliceGate;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// Lends idle slots to tasks that can use more than one. Thread-safe.
final class SpareSlots {
  private final SliceGate gate;
  private final TaskThreads threads;
  private final int slots;
  private final Semaphore permits;

  SpareSlots(SliceGate gate, TaskThreads threads, int slots) {
    this.gate = gate;
    this.threads = threads;
    this.slots = slots;
    this.permits = new Semaphore(slots - 1);
  }

  /// If a slot is free, repeats `step` in it until that returns false or a task waits for a slot.
  /// The time is charged to the job.
  void offer(JobId job, Priority priority, BooleanSupplier step) {
    if (gate.running() >= slots || !permits.tryAcquire()) {
      return;
    }
    try {
      threads.execute(() -> assist(gate.pipeline(job, priority), step));
    } catch (RejectedExecutionException _) {
      // The worker is closing, and the task does its work alone.
      permits.release();
    }
  }

  private void assist(Pipeline pipeline, BooleanSupplier step) {
    try {
      // An abandoned pipeline takes a slot if one is free, but never waits for one.
      pipeline.abandon();
      pipeline.enter();
      boolean wanted = pipeline.slot() > 0;
      while (wanted && gate.waiting() == 0) {
        wanted = step.getAsBoolean();
      }
    } finally {
      pipeline.leave();
      permits.release();
    }
  }
}
