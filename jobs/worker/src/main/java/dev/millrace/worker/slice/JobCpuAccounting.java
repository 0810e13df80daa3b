package dev.millrace.worker.slice;

import dev.millrace.base.Check;
import dev.millrace.model.JobId;
import dev.millrace.model.Priority;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Tracks the time that jobs have received on this worker, and decides which job gets a slot next.
/// A *slot* is the capacity to run one task, and tasks take turns in the slots for one *quantum*
/// (time slice) at a time.
///
/// Jobs are grouped into `QueueLevels` by how much time they have used, with the smallest jobs in
/// level 0. This class uses start-time fair queueing (Goyal, Vin and Cheng, 1996) twice: among the
/// levels, and among the jobs in each level.
///
/// Two counters decide the order, and the lowest value goes first:
/// - A level's *pace* is the time that its jobs have received, weighted by priority. It is scaled
///   so that all levels advance equally fast when each gets its target share. For example, level 1
///   should get half as much time as level 0, so its time counts double.
/// - A job's *served* time is the weighted time that it has received in its current level.
///
/// Both counters advance only while some task is waiting, so using an uncontended slot costs
/// nothing.
///
/// A level that was idle falls far behind in pace, and could then starve the others until it caught
/// up. For example, if it returns at pace 0 while the others are at 100 s, it would get every slot
/// for a long time. To prevent this, a returning level's pace is first raised to the *virtual
/// pace*, which is the highest pace at which any level has been given a slot. It gets its share
/// from then on, but no credit for the past. In the same way, a job's served time is raised to its
/// level's *virtual served time*. Both happen whenever a job starts waiting or changes level.
///
/// The exception is level 0, whose pace may stay behind by a credit of one small quantum per slot.
/// This lets a small job start immediately in as many slots as it can use.
///
/// Not thread-safe. Times are nanoseconds of one monotonic clock.
final class JobCpuAccounting {
  /// How many jobs that currently have no task on this worker have their usage remembered. The most
  /// recent ones are kept.
  static final int MAX_IDLE_JOBS = 10_000;

  /// The most CPU time that one report can charge beyond the time for which the slot was held.
  static final long MAX_EXTRA_CPU_NANOS = TimeUnit.SECONDS.toNanos(30);

  // The accounts (usage counters) of the jobs with and without a task on this worker.
  final Map<JobId, JobCpuUsage> activeJobs = new LinkedHashMap<>();
  final Map<JobId, JobCpuUsage> idle =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<JobId, JobCpuUsage> eldest) {
          return size() > MAX_IDLE_JOBS;
        }
      };
  private final int slots;
  final long[] paceNanos = new long[QueueLevels.COUNT];
  final long[] virtualServedNanos = new long[QueueLevels.COUNT];
  long virtualPaceNanos;
  long lastChargeNanos;
  private long accountsCreated;

  /// The scheduling order. The level that is furthest behind its target comes first, and the lower
  /// level wins a tie. Within a level, the job that has been served least comes first, and in a tie
  /// the one whose last turn was longest ago.
  final Comparator<JobCpuUsage> order =
      Comparator.<JobCpuUsage>comparingLong(usage -> paceNanos(usage.level))
          .thenComparingInt(usage -> usage.level)
          .thenComparingLong(usage -> usage.servedNanos)
          .thenComparingLong(usage -> usage.lastGrantNumber)
          .thenComparingLong(usage -> usage.arrivalNumber);

  JobCpuAccounting(int slots, long now) {
    this.slots = slots;
    this.lastChargeNanos = now;
  }

  private long paceNanos(int level) {
    return paceNanos[level];
  }

  /// Registers a new task of a job, and returns the job's account. The job's earlier usage is
  /// preserved.
  JobCpuUsage open(JobId job, Priority priority) {
    JobCpuUsage usage = activeJobs.get(job);
    if (usage == null) {
      usage = idle.remove(job);
      if (usage == null) {
        usage = new JobCpuUsage(job, ++accountsCreated, priority);
      }
      activeJobs.put(job, usage);
    }
    if (usage.priority != priority) {
      usage.priority = priority;
      relevel(usage);
    }
    usage.tasks++;
    return usage;
  }

  /// Records that one of the job's tasks has ended.
  void close(JobCpuUsage usage) {
    usage.tasks--;
    if (usage.tasks == 0) {
      Check.that(
          usage.waiting + usage.running == 0 && usage.unreportedNanos == 0,
          "job %s: %d ns unreported at its end",
          usage.job,
          usage.unreportedNanos);
      activeJobs.remove(usage.job);
      idle.put(usage.job, usage);
    }
  }

  /// Called when a task of the job starts waiting, before it is counted as waiting.
  void startWaiting(JobCpuUsage usage) {
    if (usage.waiting == 0) {
      raiseToVirtualTimes(usage);
    }
  }

  private void raiseToVirtualTimes(JobCpuUsage usage) {
    int level = usage.level;
    paceNanos[level] = Math.max(paceNanos[level], virtualPaceNanos - creditNanos(level));
    usage.servedNanos = Math.max(usage.servedNanos, virtualServedNanos[level]);
  }

  long creditNanos(int level) {
    return level == 0 ? QueueLevels.SMALL_QUANTUM_NANOS * slots : 0;
  }

  /// Advances the virtual times when a task of the job starts a quantum. The caller must have
  /// chosen the task so that no waiting task comes before it in `order`.
  void dispatched(JobCpuUsage usage) {
    int level = usage.level;
    virtualPaceNanos = Math.max(virtualPaceNanos, paceNanos[level]);
    virtualServedNanos[level] = Math.max(virtualServedNanos[level], usage.servedNanos);
  }

  /// Charges all running jobs up to `now`, assuming that nothing has changed since the previous
  /// call.
  ///
  /// @param contended whether a task was waiting during that time
  void chargeRunningJobs(long now, boolean contended) {
    long passed = now - lastChargeNanos;
    Check.that(passed >= 0, "time went back by %d ns", -passed);
    lastChargeNanos = now;
    if (passed > 0) {
      for (JobCpuUsage usage : activeJobs.values()) {
        if (usage.running > 0) {
          chargeSlotTime(usage, passed * usage.running, contended);
        }
      }
    }
  }

  /// Charges a job for slot time. If the job moves to another level during that time, each level is
  /// charged only for its own part. Otherwise a long slice that began at level 0 would be charged
  /// entirely to that level, and would delay all small jobs.
  ///
  /// The time is added to `unreportedNanos`, where it stands in for CPU time until [#report] is
  /// called. A job's level depends on `chargedNanos()`, which is its reported plus its unreported
  /// time, weighted by priority.
  private void chargeSlotTime(JobCpuUsage usage, long nanos, boolean contended) {
    for (long left = nanos; left > 0; ) {
      long part =
          Math.min(left, QueueLevels.nanosToNextLevel(usage.priority, usage.chargedNanos()));
      usage.unreportedNanos += part;
      if (contended) {
        serve(usage, part);
      }
      relevel(usage);
      left -= part;
    }
  }

  /// Advances the two counters that decide the order: the job's served time and its level's pace.
  private void serve(JobCpuUsage usage, long nanos) {
    long charged = QueueLevels.charge(usage.priority, nanos);
    usage.servedNanos += charged;
    paceNanos[usage.level] += QueueLevels.pace(usage.level, charged);
  }

  /// Accounts for a task's report that it used `cpuNanos` of CPU time while it held its slot for
  /// `heldNanos`. In the total that decides the job's level, the CPU time replaces the slot time.
  ///
  /// If the task used more CPU time than slot time, the excess is also charged as if it had held a
  /// slot that much longer, up to 30 s. For example, if four threads use 4 s of CPU time while the
  /// task holds its slot for 1 s, another 3 s are charged.
  ///
  /// @param contended whether a task is waiting
  void report(JobCpuUsage usage, long heldNanos, long cpuNanos, boolean contended) {
    long extraCpuNanos = Math.clamp(cpuNanos - heldNanos, 0, MAX_EXTRA_CPU_NANOS);
    chargeSlotTime(usage, extraCpuNanos, contended);
    usage.unreportedNanos -= heldNanos + extraCpuNanos;
    usage.usedNanos += cpuNanos;
    relevel(usage);
  }

  /// Moves a job to the level that matches its charged time. In a new level, its served time
  /// restarts at that level's virtual served time.
  private void relevel(JobCpuUsage usage) {
    int level = QueueLevels.of(usage.chargedNanos());
    if (level != usage.level) {
      usage.level = level;
      usage.servedNanos = 0;
      raiseToVirtualTimes(usage);
    }
  }
}
