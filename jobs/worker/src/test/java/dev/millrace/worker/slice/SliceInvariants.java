package dev.millrace.worker.slice;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.worker.slice.SliceQueue.Entry;
import dev.millrace.worker.slice.SliceQueue.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The invariants of a [SliceQueue] and its [JobCpuAccounting].
record SliceInvariants(SliceQueue queue, JobCpuAccounting accounting) {
  static void verify(SliceQueue queue) {
    new SliceInvariants(queue, queue.accounting).verifyQueue();
  }

  /// Checks the invariants that hold between calls.
  private void verifyQueue() {
    Check.that(queue.running() <= queue.slots, "%d of %d slots", queue.running(), queue.slots);
    Check.that(count(State.WAITING) == queue.waiting(), "%d waiting", queue.waiting());
    Check.that(count(State.RUNNING) == queue.running(), "%d running", queue.running());
    Check.that(
        queue.takenSlots.cardinality() == queue.running()
            && queue.takenSlots.length() <= queue.slots + 1,
        "slots %s",
        queue.takenSlots);
    Check.that(count(State.LATE) == queue.late, "%d late", queue.late);
    Check.that(count(State.GONE) == 0, "one that ended is still there");
    Map<JobCpuUsage, List<Entry>> byJob = new LinkedHashMap<>();
    for (Entry entry : queue.entries) {
      byJob.computeIfAbsent(entry.usage, _ -> new ArrayList<>()).add(entry);
    }
    byJob.forEach((usage, all) -> {
      long held = 0;
      int waitingCount = 0;
      int runningCount = 0;
      for (Entry entry : all) {
        held += entry.heldNanos(accounting.lastChargeNanos);
        waitingCount += entry.state() == State.WAITING ? 1 : 0;
        runningCount += entry.state() == State.RUNNING ? 1 : 0;
      }
      Check.that(
          usage.tasks == all.size()
              && usage.waiting == waitingCount
              && usage.running == runningCount,
          "job %s: %d of %d pipelines, %d waiting, %d running",
          usage.job,
          all.size(),
          usage.tasks,
          waitingCount,
          runningCount);
      verify(usage, held);
    });
    verify(byJob.keySet());
  }

  private long count(State state) {
    return queue.entries.stream().filter(entry -> entry.state() == state).count();
  }

  /// Checks the invariants of one account.
  ///
  /// @param heldNanos the slot time that the job's tasks have held but not reported
  private void verify(JobCpuUsage usage, long heldNanos) {
    JobId job = usage.job;
    Check.that(accounting.activeJobs.get(job) == usage, "job %s: not known", job);
    Check.that(!accounting.idle.containsKey(job), "job %s: idle with pipelines", job);
    Check.that(
        usage.unreportedNanos == heldNanos,
        "job %s: %d ns unreported, %d held",
        job,
        usage.unreportedNanos,
        heldNanos);
    Check.that(
        usage.level == QueueLevels.of(usage.chargedNanos()),
        "job %s: level %d at %d ns",
        job,
        usage.level,
        usage.chargedNanos());
    if (usage.waiting > 0) {
      Check.that(
          usage.servedNanos >= accounting.virtualServedNanos[usage.level],
          "job %s: waits at %d ns, and one was let in at %d",
          job,
          usage.servedNanos,
          accounting.virtualServedNanos[usage.level]);
      Check.that(
          accounting.paceNanos[usage.level]
              >= accounting.virtualPaceNanos - accounting.creditNanos(usage.level),
          "level %d: waits at %d, and one was let in at %d",
          usage.level,
          accounting.paceNanos[usage.level],
          accounting.virtualPaceNanos);
    }
  }

  /// Checks that `usages` are exactly the accounts of the jobs that have tasks on this worker.
  private void verify(Set<JobCpuUsage> usages) {
    Check.that(
        Set.copyOf(accounting.activeJobs.values()).equals(usages),
        "%d jobs present",
        accounting.activeJobs.size());
    Check.that(
        accounting.idle.size() <= JobCpuAccounting.MAX_IDLE_JOBS,
        "%d idle jobs",
        accounting.idle.size());
  }
}
