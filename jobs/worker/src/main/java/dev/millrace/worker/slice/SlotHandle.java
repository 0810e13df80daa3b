package dev.millrace.worker.slice;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import dev.millrace.program.ExternalWork;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The handle through which a task attempt acquires and yields its *slot*, the right to compute. A
/// worker usually has one slot per core, and `SliceGate` (the *gate*) shares them among its tasks
/// by time slicing. The scheduler calls such an attempt a *pipeline*. A pipeline is charged for the
/// CPU time of its thread, and of any *external work*, such as a child process.
///
/// The gate is *contended* while some pipeline is waiting for a slot, or has lost its slot for not
/// yielding in time. Only then does a running pipeline have to check whether to yield.
///
/// The handle belongs to the thread that calls `enter`, which must be a platform thread. Other
/// threads may call only [#abandon], [#evict] and [#slot].
///
/// The thread calls `enter`, then `yieldIfDue` regularly and `runWithoutSlot` around long waits,
/// and finally `leave`.
public final class SlotHandle {
  private static final long MIN_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The longest time that a thread parks, because a task samples its resource usage this often.
  private static final long MAX_PARK_NANOS = TimeUnit.SECONDS.toNanos(1);

  final JobId job;
  final Priority priority;

  /// Signalled when the pipeline gets a slot, or is abandoned.
  final Condition changed;

  /// This flag is set under the gate's lock, together with a signal to the thread that may be
  /// waiting.
  volatile boolean abandoned;

  /// This pipeline's entry in the gate's queue, or null before [#enter]. It belongs to the
  /// pipeline's thread, as do the other mutable fields that aren't volatile.
  SliceQueue.@Nullable Entry entry;

  /// The current or most recent slot number. Written by the gate.
  volatile int slot;

  private final SliceGate gate;

  /// The thread that is currently in [#park], so that the gate can wake it.
  private volatile @Nullable Thread parked;

  /// The pipeline's thread, between [#enter] and [#leave].
  private @Nullable Thread owner;

  private @Nullable ExternalWork externalWork;

  /// The thread's CPU clock when it was last sampled, or empty if the system doesn't report it.
  private OptionalLong threadCpuNanos = OptionalLong.empty();

  /// The external work's CPU clock when it was last sampled.
  private long lastExternalCpuNanos;

  /// External CPU time that has been sampled, but not yet reported to the gate.
  private long unreportedExternalCpuNanos;

  private long waitedNanos;

  /// The total CPU time, of the thread and its external work, up to the last report.
  private long chargedCpuNanos;

  SlotHandle(SliceGate gate, JobId job, Priority priority, Condition changed) {
    this.gate = gate;
    this.job = job;
    this.priority = priority;
    this.changed = changed;
  }

  /// Waits until the pipeline has a slot, or was abandoned.
  public void enter() {
    owner = Thread.currentThread();
    threadCpuNanos = gate.cpu().ofThisThread();
    waitedNanos += gate.enter(this);
  }

  /// Yields the slot if another pipeline should have it, and waits until this pipeline gets a slot
  /// again or is abandoned. Call this at least every 100 ms. The check costs about 1 ns if no other
  /// pipeline is waiting, and about 30 ns otherwise. It does nothing on threads other than the
  /// pipeline's own.
  public void yieldIfDue() {
    if (!gate.contended() || !Thread.currentThread().equals(owner)) {
      return;
    }
    SliceQueue.Entry current = entry;
    if (current != null
        && gate.now() - current.nextCheckNanos() >= 0
        && gate.mustYield(this, takeCpuNanos())) {
      giveWay();
    }
  }

  /// Parks the thread until it should call [#yieldIfDue], or until the pipeline is abandoned. It
  /// may return earlier.
  public void park() {
    parked = Thread.currentThread();
    SliceQueue.Entry current = entry;
    long nanos =
        gate.contended() && current != null
            ? current.nextCheckNanos() - gate.now()
            : MAX_PARK_NANOS;
    if (!abandoned) {
      LockSupport.parkNanos(Math.clamp(nanos, MIN_PARK_NANOS, MAX_PARK_NANOS));
    }
    parked = null;
  }

  void unpark() {
    LockSupport.unpark(parked);
  }

  /// Gives up the slot and waits for another one. Any external work is suspended in the meantime.
  private void giveWay() {
    ExternalWork work = externalWork;
    if (work == null) {
      waitedNanos += gate.yieldSlot(this);
      return;
    }
    work.suspend();
    try {
      waitedNanos += gate.yieldSlot(this);
    } finally {
      work.resume();
    }
  }

  /// Runs an action that blocks for a long time without using the CPU, and meanwhile yields the
  /// slot if another pipeline wants it. A pipeline with external work keeps its slot.
  public void runWithoutSlot(Runnable action) {
    // The last condition releases the slot. It returns false if there was no slot to release.
    if (!gate.contended()
        || !Thread.currentThread().equals(owner)
        || externalWork != null
        || !gate.releaseSlotTemporarily(this, takeCpuNanos())) {
      action.run();
      return;
    }
    try {
      action.run();
    } finally {
      waitedNanos += gate.reacquireSlot(this);
    }
  }

  /// Releases the slot permanently. Does nothing if the pipeline has none.
  public void leave() {
    if (owner != null) {
      gate.leave(this, takeCpuNanos());
      owner = null;
    }
  }

  /// Stops the pipeline from waiting for slots. Its thread continues without one, and then leaves.
  public void abandon() {
    gate.abandon(this);
  }

  /// Takes the slot away from a thread that is stuck, for example in a plug-in. No CPU time is
  /// reported, so the gate charges the pipeline for all the time that it held the slot.
  public void evict() {
    gate.leave(this, OptionalLong.empty());
  }

  /// Attaches external work, such as a child process, whose CPU time is charged to this pipeline
  /// and which is suspended while the pipeline has no slot. Only one can be attached at a time.
  public void attachExternalWork(ExternalWork other) {
    Check.that(externalWork == null, "a second companion");
    lastExternalCpuNanos = other.cpuNanos();
    externalWork = other;
  }

  /// Detaches the external work, keeping the CPU time that it used.
  public void detachExternalWork() {
    unreportedExternalCpuNanos += takeExternalCpuNanos();
    externalWork = null;
  }

  /// Whether the current thread has entered this pipeline, and has not left it.
  public boolean isCurrentThread() {
    return Thread.currentThread().equals(owner);
  }

  /// The total CPU time of the pipeline's thread and its external work. On the pipeline's thread,
  /// this includes the time used since the last report to the gate. After [#leave], it is the total
  /// at that report.
  public long cpuNanos() {
    if (!isCurrentThread()) {
      return chargedCpuNanos;
    }
    unreportedExternalCpuNanos += takeExternalCpuNanos();
    return chargedCpuNanos
        + unreportedExternalCpuNanos
        + gate.cpu().ofThisThread().orElse(0)
        - threadCpuNanos.orElse(0);
  }

  /// Returns the total time for which the pipeline has waited for slots.
  public long waitedNanos() {
    return waitedNanos;
  }

  /// The pipeline's current or most recent slot, numbered from 1, or 0 before it has had one. Any
  /// thread may call this.
  public int slot() {
    return slot;
  }

  /// Returns the CPU time used by the thread and its external work since the previous call, or
  /// empty if that is unknown.
  private OptionalLong takeCpuNanos() {
    OptionalLong before = threadCpuNanos;
    threadCpuNanos = gate.cpu().ofThisThread();
    long externalNanos = takeExternalCpuNanos() + unreportedExternalCpuNanos;
    unreportedExternalCpuNanos = 0;
    chargedCpuNanos += threadCpuNanos.orElse(0) - before.orElse(0) + externalNanos;
    return before.isPresent() && threadCpuNanos.isPresent()
        ? OptionalLong.of(threadCpuNanos.getAsLong() - before.getAsLong() + externalNanos)
        : OptionalLong.empty();
  }

  private long takeExternalCpuNanos() {
    ExternalWork work = externalWork;
    if (work == null) {
      return 0;
    }
    long before = lastExternalCpuNanos;
    lastExternalCpuNanos = Math.max(before, work.cpuNanos());
    return lastExternalCpuNanos - before;
  }
}
