package dev.millrace.worker.slice;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A multilevel feedback queue that decides which pipelines hold a slot. A *pipeline* is one
/// attempt of a job's task, and a *slot* is a worker's capacity to run one pipeline. Small and
/// high-priority jobs overtake large ones, but no job starves.
///
/// | from | to | by |
/// |---|---|---|
/// | (new) | WAITING | `add` |
/// | WAITING | RUNNING | `grant` |
/// | RUNNING | LATE | `revokeLate` |
/// | RUNNING, LATE | WAITING | `requeue` |
/// | RUNNING, LATE | OUTSIDE | `goOutside` |
/// | OUTSIDE | WAITING | `comeBack` |
/// | any state | GONE | `remove` |
///
/// A WAITING pipeline wants a slot, a RUNNING one has a slot, and an OUTSIDE one is blocked on
/// something else, such as a disk. At most `slots` pipelines are RUNNING, and after [#grant] no
/// slot is free while a pipeline is WAITING.
///
/// Running pipelines check regularly whether they must yield. One that is 5 ms late in doing so
/// loses its slot to another pipeline, and keeps running without a slot in the LATE state. A
/// pipeline that hangs therefore blocks no other. This also prevents a deadlock in which a running
/// pipeline waits for memory, while the pipeline that holds the memory waits for its slot.
///
/// **Order.** A job's level depends on the CPU time that its pipelines have used on this worker
/// ([QueueLevels]), and [JobCpuAccounting] chooses the next level and job. Within a job the oldest
/// pipeline goes first, so that the parts of a result arrive in order.
///
/// **Preemption.** A running pipeline yields at the end of its *quantum* (time slice) if a waiting
/// one ranks ahead of it. Before then, it yields only to a pipeline that both ranks ahead and is
/// *urgent*. A waiting pipeline is urgent in two cases:
/// - Its job is small (level 0), and has used less time than the running job by at least
///   `QueueLevels.SMALL_QUANTUM_NANOS`.
/// - It is returning from OUTSIDE. Such a pipeline is expected to block again soon, and so to need
///   the slot only briefly.
///
/// No slot therefore has to be kept empty for small jobs: they take over the slots of larger jobs
/// at the next check, even if there is only one slot.
///
/// **Charging.** A job is charged for the time that it held a slot, or for its CPU time if that is
/// greater, as with a multithreaded process. One report charges at most 30 s of such excess CPU
/// time.
///
/// Not thread-safe. Times are nanoseconds of one monotonic clock, and never go backwards. The cost
/// of an operation grows with the number of pipelines, of which there are only a few per slot.
final class SliceQueue {
  /// How long a pipeline may fail to notice that it has to yield before its slot goes to another
  /// pipeline. Until the late pipeline checks, there is then one more pipeline running than there
  /// are slots. That is better than making a small job wait for a large one.
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// How often a running pipeline checks whether to yield while an urgent pipeline (see
  /// `isUrgentWaiter`) is waiting, but doesn't yet rank ahead of it.
  static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  enum State {
    WAITING,
    RUNNING,
    LATE,
    OUTSIDE,
    GONE
  }

  /// The queue's state for one pipeline.
  static final class Entry {
    final JobCpuUsage usage; // shared by all pipelines of the job
    private final long arrival; // a sequence number, which is lower for older pipelines
    private State state = State.WAITING;
    private int slot;
    private boolean returnedFromOutside;
    private boolean askedToYield; // whether it must yield at its next check
    private long quantumStartNanos; // when its quantum began
    private long heldFromNanos; // when it last changed state or reported its usage
    private long heldNanos; // unreported time in a slot before heldFromNanos
    private volatile long nextCheckNanos;

    private Entry(JobCpuUsage usage, long arrival) {
      this.usage = usage;
      this.arrival = arrival;
    }

    State state() {
      return state;
    }

    /// The pipeline's current or most recent slot, numbered from 1.
    int slot() {
      return slot;
    }

    /// The time at which the pipeline must next check whether to yield. Any thread may read it.
    long nextCheckNanos() {
      return nextCheckNanos;
    }

    /// How long the entry held its slot since its last report.
    long heldNanos(long now) {
      return heldNanos + (state == State.RUNNING ? now - heldFromNanos : 0);
    }

    private long quantumEndNanos() {
      return quantumStartNanos + QueueLevels.quantumNanos(usage.level);
    }
  }

  final int slots;
  final JobCpuAccounting accounting;
  private final Comparator<Entry> order;
  final List<Entry> entries = new ArrayList<>();
  final BitSet takenSlots = new BitSet();
  private int waiting;
  private int running;
  int late;
  private long arrivals; // how many pipelines have been added so far
  private long grantCount; // how many times a slot has been granted so far

  SliceQueue(int slots, long now) {
    Check.that(slots > 0, "%d slots", slots);
    this.slots = slots;
    this.accounting = new JobCpuAccounting(slots, now);
    this.order =
        Comparator.<Entry, JobCpuUsage>comparing(entry -> entry.usage, accounting.order)
            .thenComparingLong(entry -> entry.arrival);
  }

  /// Charges the running jobs for the time since the previous call. This must precede any change of
  /// state, because it assumes that the current states have held for all of that time.
  private void chargeUpTo(long now) {
    accounting.chargeRunningJobs(now, /* contended= */ waiting > 0);
  }

  /// Adds a new pipeline in the WAITING state.
  Entry add(JobId job, Priority priority, long now) {
    chargeUpTo(now);
    JobCpuUsage usage = accounting.open(job, priority);
    Entry entry = new Entry(usage, ++arrivals);
    entries.add(entry);
    accounting.startWaiting(usage);
    adjustCounts(usage, State.WAITING, 1);
    return entry;
  }

  /// Gives the free slots to the highest-ranked waiting pipelines, and returns them.
  List<Entry> grant(long now) {
    chargeUpTo(now);
    List<Entry> granted = new ArrayList<>();
    while (running < slots && waiting > 0) {
      Entry next =
          entries.stream().filter(entry -> entry.state == State.WAITING).min(order).orElseThrow();
      accounting.dispatched(next.usage);
      move(next, State.RUNNING, now);
      next.returnedFromOutside = false;
      next.askedToYield = false;
      next.quantumStartNanos = now;
      next.nextCheckNanos = next.quantumEndNanos();
      next.usage.lastGrantNumber = ++grantCount;
      granted.add(next);
    }
    return granted;
  }

  /// Records a pipeline's usage since its last report, and updates its job's level.
  ///
  /// @param cpuNanos the CPU time of the pipeline's thread and its external processes
  void report(Entry entry, long cpuNanos, long now) {
    chargeUpTo(now);
    long held = entry.heldNanos(now);
    entry.heldNanos = 0;
    entry.heldFromNanos = now;
    accounting.report(entry.usage, held, cpuNanos, waiting > 0);
  }

  /// Whether a pipeline that is RUNNING or LATE has to yield now.
  boolean shouldYield(Entry entry, long now) {
    chargeUpTo(now);
    return entry.state == State.LATE || mustYield(entry, now);
  }

  private boolean mustYield(Entry entry, long now) {
    return waitersAhead(entry, now) > 0;
  }

  /// The number of waiting pipelines to which this one has to yield.
  private int waitersAhead(Entry entry, long now) {
    int count = 0;
    boolean quantumEnded = now - entry.quantumEndNanos() >= 0;
    for (Entry other : entries) {
      if (other.state == State.WAITING
          && (quantumEnded || isUrgentWaiter(entry, other))
          && order.compare(other, entry) < 0) {
        count++;
      }
    }
    return count;
  }

  /// Whether `other` is urgent enough to preempt `running` within its quantum, provided that it
  /// also ranks ahead. See "Preemption" in the class comment.
  private static boolean isUrgentWaiter(Entry running, Entry other) {
    long usageGapNanos = running.usage.chargedNanos() - other.usage.chargedNanos();
    return other.returnedFromOutside
        || (other.usage.level == 0 && usageGapNanos >= QueueLevels.SMALL_QUANTUM_NANOS);
  }

  /// Begins another quantum in the same slot, if the current quantum has ended.
  void renewQuantum(Entry entry, long now) {
    Check.that(entry.state == State.RUNNING, "renewed in %s", entry.state);
    if (now - entry.quantumEndNanos() >= 0) {
      accounting.dispatched(entry.usage);
      entry.quantumStartNanos = now;
    }
  }

  /// Releases a pipeline's slot, and queues it for another.
  void requeue(Entry entry, long now) {
    requireRunningOrLate(entry);
    chargeUpTo(now);
    move(entry, State.WAITING, now);
  }

  /// Releases a pipeline's slot without queueing it.
  void goOutside(Entry entry, long now) {
    requireRunningOrLate(entry);
    chargeUpTo(now);
    move(entry, State.OUTSIDE, now);
  }

  private static void requireRunningOrLate(Entry entry) {
    Check.that(
        entry.state == State.RUNNING || entry.state == State.LATE, "not at work: %s", entry.state);
  }

  /// Queues an OUTSIDE pipeline for a slot again.
  void comeBack(Entry entry, long now) {
    Check.that(entry.state == State.OUTSIDE, "back from %s", entry.state);
    chargeUpTo(now);
    entry.returnedFromOutside = true;
    move(entry, State.WAITING, now);
  }

  /// Removes a pipeline. Its job's usage is remembered.
  void remove(Entry entry, long now) {
    Check.that(entry.state != State.GONE, "ended twice");
    chargeUpTo(now);
    move(entry, State.GONE, now);
    // Clear any slot time that the pipeline hasn't reported, without adding CPU time for it.
    accounting.report(entry.usage, entry.heldNanos, /* cpuNanos= */ 0, /* contended= */ false);
    entry.heldNanos = 0;
    entries.remove(entry);
    accounting.close(entry.usage);
  }

  /// Revokes the slots of pipelines that are overdue to yield. It revokes no more slots than there
  /// are waiting pipelines entitled to one, because any further slot would go to a pipeline out of
  /// turn, for a whole quantum.
  ///
  /// @return whether any slot was revoked, in which case [#grant] has one to give
  boolean revokeLate(long now) {
    chargeUpTo(now);
    int revoked = 0;
    for (Entry entry : entries) {
      if (entry.state == State.RUNNING
          && now - entry.nextCheckNanos >= LATE_NANOS
          && revoked < waitersAhead(entry, now)) {
        move(entry, State.LATE, now);
        revoked++;
      }
    }
    return revoked > 0;
  }

  /// Sets the time at which each running pipeline must next check whether to yield. Call this after
  /// every other change.
  void updateCheckTimes(long now) {
    chargeUpTo(now);
    for (Entry entry : entries) {
      if (entry.state == State.RUNNING) {
        entry.nextCheckNanos = nextCheckTime(entry, now);
      }
    }
  }

  private long nextCheckTime(Entry entry, long now) {
    boolean alreadyAsked = entry.askedToYield;
    entry.askedToYield = mustYield(entry, now);
    if (entry.askedToYield) {
      // The check is due now. If the pipeline had already been asked, keep the earlier due time,
      // because `revokeLate` measures from it how late the pipeline is.
      return alreadyAsked && entry.nextCheckNanos - now < 0 ? entry.nextCheckNanos : now;
    }
    // Check at the end of the quantum, or sooner if an urgent waiter may come to rank ahead.
    long left = entry.quantumEndNanos() - now;
    boolean urgentWaiter =
        entries.stream()
            .anyMatch(other -> other.state == State.WAITING && isUrgentWaiter(entry, other));
    return now + Math.max(0, urgentWaiter ? Math.min(left, RECHECK_NANOS) : left);
  }

  /// Returns the earliest time at which [#revokeLate] may have work to do, if nothing changes
  /// before then. The time is at most one full quantum away, even if nothing is running.
  long nextRevokeNanos(long now) {
    long soonest = QueueLevels.QUANTUM_NANOS;
    for (Entry entry : entries) {
      if (entry.state == State.RUNNING) {
        soonest = Math.min(soonest, entry.nextCheckNanos + LATE_NANOS - now);
      }
    }
    return now + Math.max(soonest, 0);
  }

  /// Whether any pipeline is WAITING or LATE. If none is, no pipeline can have to yield, so they
  /// can all skip their checks.
  boolean contended() {
    return waiting + late > 0;
  }

  int waiting() {
    return waiting;
  }

  int running() {
    return running;
  }

  private void move(Entry entry, State to, long now) {
    JobCpuUsage usage = entry.usage;
    if (entry.state == State.RUNNING) {
      entry.heldNanos += now - entry.heldFromNanos;
      takenSlots.clear(entry.slot);
    }
    if (to == State.RUNNING) {
      entry.slot = takenSlots.nextClearBit(1);
      takenSlots.set(entry.slot);
    }
    if (to == State.WAITING) {
      accounting.startWaiting(usage);
    }
    adjustCounts(usage, entry.state, -1);
    adjustCounts(usage, to, 1);
    entry.state = to;
    entry.heldFromNanos = now;
  }

  private void adjustCounts(JobCpuUsage usage, State state, int by) {
    switch (state) {
      case WAITING -> {
        usage.waiting += by;
        waiting += by;
      }
      case RUNNING -> {
        usage.running += by;
        running += by;
      }
      case LATE -> late += by;
      case OUTSIDE, GONE -> {}
    }
  }
}
