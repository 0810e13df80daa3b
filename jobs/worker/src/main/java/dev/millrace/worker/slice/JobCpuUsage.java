package dev.millrace.worker.slice;

import dev.millrace.model.JobId;
import dev.millrace.model.Priority;

/// One job's usage of this worker, summed over all its pipelines, so that a large job with many
/// small pieces isn't treated as a small job forever. Owned by [JobCpuAccounting].
final class JobCpuUsage {
  final JobId job;

  /// Breaks ties between otherwise equal jobs. The job with the lower number came first.
  final long number;

  Priority priority;

  /// The number of the job's pipelines on this worker, followed by how many are waiting and
  /// running.
  int pipelines;

  int waiting;
  int running;

  /// The CPU time that the job's pipelines have reported, not weighted by priority.
  long usedNanos;

  /// The slot time held since the pipelines last reported, not weighted by priority. It stands in
  /// for CPU time until that is known.
  long unreportedNanos;

  int level;

  /// The charged time that the job has received in its level while other pipelines were waiting.
  long servedNanos;

  /// The sequence number of the job's latest slot grant, or 0 before the first.
  long turn;

  JobCpuUsage(JobId job, long number, Priority priority) {
    this.job = job;
    this.number = number;
    this.priority = priority;
  }

  /// The time that decides the job's level.
  long chargedNanos() {
    return QueueLevels.charge(priority, usedNanos + unreportedNanos);
  }
}
