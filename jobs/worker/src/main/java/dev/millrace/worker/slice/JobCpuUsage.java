package dev.millrace.worker.slice;

import dev.millrace.model.JobId;
import dev.millrace.model.Priority;

/// The scheduling state and CPU usage of one job on this worker. Owned by [JobCpuAccounting].
///
/// Tasks take turns on the worker's slots, using a multi-level feedback queue: the more CPU time a
/// job has used, the lower its share. Each started task is represented by a [SlotHandle]. Usage is
/// summed over all of the job's tasks, so that a large job with many small tasks isn't treated as a
/// small job forever.
final class JobCpuUsage {
  final JobId job;

  /// Breaks ties between otherwise equal jobs. The job with the lower number came first.
  final long arrivalNumber;

  Priority priority;

  /// The number of the job's tasks on this worker.
  int tasks;

  /// The number of those tasks that are waiting for a slot.
  int waiting;

  /// The number of those tasks that hold a slot.
  int running;

  /// The CPU time that the job's tasks have reported, not weighted by priority.
  long usedNanos;

  /// The time for which the job's tasks have held slots since they last reported, not weighted by
  /// priority. It stands in for CPU time until that is known.
  long unreportedNanos;

  /// The job's level in the feedback queue (see [QueueLevels]), which depends on its charged time.
  int level;

  /// The priority-weighted time that the job has received at its current level while other tasks
  /// were waiting.
  long servedNanos;

  /// The sequence number of the job's latest slot grant, or 0 before the first.
  long lastGrantNumber;

  JobCpuUsage(JobId job, long arrivalNumber, Priority priority) {
    this.job = job;
    this.arrivalNumber = arrivalNumber;
    this.priority = priority;
  }

  /// Returns the job's time weighted by priority, which decides its level.
  long chargedNanos() {
    return QueueLevels.charge(priority, usedNanos + unreportedNanos);
  }
}
