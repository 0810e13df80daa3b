package dev.millrace.worker.slice;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Check;
import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Shares a worker's slots (usually one per core) among tasks by time slicing. One task runs in
/// each slot while the others wait, and each task is represented by a `SlotHandle`. [SliceQueue]
/// makes the decisions. This class adds locking and waiting, and has no thread of its own.
/// Thread-safe.
///
/// Scheduling is cooperative: a running task regularly checks whether it must yield its slot. If it
/// fails to check in time, a waiting task can take the slot away from it.
public final class SliceGate {
  private static final long MIN_WAIT_NANOS = 1_000_000;

  private final Clock clock;
  private final CpuTime cpu;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final SliceQueue queue;

  @GuardedBy("lock")
  private final Map<SliceQueue.Entry, SlotHandle> handles = new HashMap<>();

  /// Whether any task is waiting for a slot, or is still running after its slot was taken away.
  /// While it is false, running tasks needn't check whether to yield. Written only under the lock.
  private volatile boolean contended;

  /// @param slots how many tasks may run at once
  public SliceGate(int slots, Clock clock, CpuTime cpu) {
    this.clock = clock;
    this.cpu = cpu;
    this.queue = new SliceQueue(slots, clock.nanoTime());
  }

  /// Creates the handle for one task attempt of the given job.
  public SlotHandle handle(JobId job, Priority priority) {
    return new SlotHandle(this, job, priority, lock.newCondition());
  }

  /// The number of tasks waiting for a slot.
  public int waiting() {
    lock.lock();
    try {
      return queue.waiting();
    } finally {
      lock.unlock();
    }
  }

  /// The number of tasks holding a slot.
  public int running() {
    lock.lock();
    try {
      return queue.running();
    } finally {
      lock.unlock();
    }
  }

  CpuTime cpu() {
    return cpu;
  }

  long now() {
    return clock.nanoTime();
  }

  boolean contended() {
    return contended;
  }

  /// Queues a new task, and waits until it has a slot or [#abandon] is called for it.
  ///
  /// @return the time waited, in nanoseconds
  long enter(SlotHandle handle) {
    lock.lock();
    try {
      Check.that(handle.entry == null, "entered twice");
      long now = clock.nanoTime();
      SliceQueue.Entry entry = queue.add(handle.job, handle.priority, now);
      handle.entry = entry;
      handles.put(entry, handle);
      return awaitSlot(handle, entry, now);
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether the task must now yield its slot by calling [#yieldSlot]. If not, and its
  /// quantum (time slice) is over, another quantum begins.
  ///
  /// @param cpuNanos the CPU time that the task's thread and its external processes have used since
  ///   its last report. If empty, its time in the slot counts instead
  boolean mustYield(SlotHandle handle, OptionalLong cpuNanos) {
    lock.lock();
    try {
      SliceQueue.Entry entry = runningEntry(handle);
      if (entry == null) {
        return false;
      }
      long now = clock.nanoTime();
      report(entry, cpuNanos, now);
      if (queue.shouldYield(entry, now)) {
        return true;
      }
      queue.renewQuantum(entry, now);
      grantAndSignal(now);
      return false;
    } finally {
      lock.unlock();
    }
  }

  /// Releases the slot and waits for another one.
  ///
  /// @return the time waited, in nanoseconds
  long yieldSlot(SlotHandle handle) {
    lock.lock();
    try {
      SliceQueue.Entry entry = runningEntry(handle);
      if (entry == null) {
        return 0;
      }
      long now = clock.nanoTime();
      queue.requeue(entry, now);
      return awaitSlot(handle, entry, now);
    } finally {
      lock.unlock();
    }
  }

  /// Releases the slot while the task blocks on something else, such as a disk. The task doesn't
  /// compete for a slot again until it calls [#reacquireSlot].
  ///
  /// @param cpuNanos see [#mustYield]
  /// @return false if the task isn't running
  boolean releaseSlotTemporarily(SlotHandle handle, OptionalLong cpuNanos) {
    lock.lock();
    try {
      SliceQueue.Entry entry = runningEntry(handle);
      if (entry == null) {
        return false;
      }
      long now = clock.nanoTime();
      report(entry, cpuNanos, now);
      queue.goOutside(entry, now);
      grantAndSignal(now);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a slot again after `releaseSlotTemporarily`.
  ///
  /// @return the time waited, in nanoseconds
  long reacquireSlot(SlotHandle handle) {
    lock.lock();
    try {
      SliceQueue.Entry entry = handle.entry;
      if (entry == null) {
        return 0;
      }
      long now = clock.nanoTime();
      queue.comeBack(entry, now);
      return awaitSlot(handle, entry, now);
    } finally {
      lock.unlock();
    }
  }

  /// Removes a task that has ended, and passes its slot on.
  ///
  /// @param cpuNanos see [#mustYield]
  void leave(SlotHandle handle, OptionalLong cpuNanos) {
    lock.lock();
    try {
      SliceQueue.Entry entry = handle.entry;
      if (entry != null) {
        long now = clock.nanoTime();
        report(entry, cpuNanos, now);
        remove(handle, entry, now);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Makes the task stop waiting for a slot, now and in later calls, and wakes its thread.
  void abandon(SlotHandle handle) {
    lock.lock();
    try {
      handle.abandoned = true;
      handle.unpark();
      handle.changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the task's queue entry if the task is running, and otherwise null. A LATE task counts
  /// as running: it has lost its slot because it didn't yield in time, but hasn't stopped yet.
  private static SliceQueue.@Nullable Entry runningEntry(SlotHandle handle) {
    SliceQueue.Entry entry = handle.entry;
    return entry != null
            && (entry.state() == SliceQueue.State.RUNNING || entry.state() == SliceQueue.State.LATE)
        ? entry
        : null;
  }

  /// Charges the task's job for the time used. The more a job has used, the lower its tasks rank.
  @GuardedBy("lock")
  private void report(SliceQueue.Entry entry, OptionalLong cpuNanos, long now) {
    queue.report(entry, cpuNanos.orElse(entry.heldNanos(now)), now);
  }

  @GuardedBy("lock")
  private void remove(SlotHandle handle, SliceQueue.Entry entry, long now) {
    queue.remove(entry, now);
    handles.remove(entry);
    handle.entry = null;
    grantAndSignal(now);
  }

  /// Waits until the task has a slot. If it is abandoned first, it is removed from the queue.
  @GuardedBy("lock")
  private long awaitSlot(SlotHandle handle, SliceQueue.Entry entry, long since) {
    grantAndSignal(since);
    long now = since;
    while (entry.state() == SliceQueue.State.WAITING && !handle.abandoned) {
      // There is no timer thread, so a waiting task wakes up when a running one may be overdue to
      // yield, and revokes that task's slot.
      long nanos = Math.max(queue.nextRevokeNanos(now) - now, MIN_WAIT_NANOS);
      // Interrupts are ignored, because tasks are stopped by cancellation.
      Waits.uninterrupted(() -> handle.changed.awaitNanos(nanos));
      now = clock.nanoTime();
      if (queue.revokeLate(now)) {
        grantAndSignal(now);
      }
    }
    if (entry.state() == SliceQueue.State.WAITING) {
      remove(handle, entry, now);
    }
    return now - since;
  }

  /// Gives the free slots to waiting tasks and wakes them. Then updates the time at which each
  /// running task must next check whether to yield.
  @GuardedBy("lock")
  private void grantAndSignal(long now) {
    for (SliceQueue.Entry entry : queue.grant(now)) {
      SlotHandle granted = Objects.requireNonNull(handles.get(entry));
      granted.slot = entry.slot();
      granted.changed.signal();
    }
    queue.updateCheckTimes(now);
    contended = queue.contended();
    // A running task may be asleep in `SlotHandle.park` until its next check. Wake it, because
    // that check may be due sooner.
    if (contended) {
      handles.values().forEach(SlotHandle::unpark);
    }
  }

  /// Checks the invariants. "Pipeline" is [SliceQueue]'s word for a task.
  void verify(Consumer<SliceQueue> queueInvariants) {
    lock.lock();
    try {
      queueInvariants.accept(queue);
      Check.that(handles.size() >= queue.waiting() + queue.running(), "pipelines are missing");
    } finally {
      lock.unlock();
    }
  }
}
